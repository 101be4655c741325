#include "node/api/kubo/options.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <array>

namespace weir::api::kubo {

namespace option_rules {

/// Both lists have words that are separated by spaces. NAME=VALUE matches only that value, which is usually the
/// default that Kubo's command line sends. An option of `refused` passes if `applied` matches it.
struct row {
  std::string_view command, applied, refused{};
};

constexpr row every_command{
    "",
    "arg timeout offline local L cid-base upgrade-cidv0-in-output stream-channels encoding=json "
    "enc=json api api-auth repo-dir config-file config debug D help h",
    "encoding=xml enc=xml"};
/// Of the commands that announce in Kubo. Weir announces a public root and its files at once, in the background.
constexpr row providing{"", "fast-provide-root=true fast-provide-dag=true fast-provide-wait=false"};
constexpr std::array<std::string_view, 4> providing_commands{"add", "dag/import", "pin/add", "pin/update"};

constexpr auto rows = std::to_array<row>({
    {"add",
     "recursive r dereference-args dereference-symlinks stdin-name hidden H ignore ignore-rules-path empty-dirs E "
     "quiet q quieter Q silent progress p only-hash n wrap-with-directory w pin pin-name to-files cid-version hash "
     "raw-leaves chunker s trickle t max-file-links max-directory-links max-hamt-fanout inline inline-limit nocopy "
     "fscache=false preserve-mode preserve-mtime mode mtime mtime-nsecs"},
    {"block/put", "cid-codec mhtype mhlen pin allow-big-block format f"},
    {"block/rm", "force f quiet q"},
    {"cat", "offset o length l progress p"},
    {"dag/export", "progress p local-only"},
    {"dag/get", "output-codec"},
    {"dag/import", "pin-roots local-only silent stats allow-big-block"},
    {"dag/put", "store-codec input-codec pin hash allow-big-block"},
    {"dag/stat", "progress p"},
    {"files/stat", "format hash size with-local=false", "with-local"},
    {"get", "output o archive a compress C compression-level l progress p"},
    {"id", "format f peerid-base"},
    {"key/export", "output o format f"},
    {"key/gen", "type=ed25519 t=ed25519 size=-1 s=-1 ipns-base", "type t size s"},
    {"key/import", "format f allow-any-key-type ipns-base"},
    {"key/list", "l ipns-base"},
    {"key/ls", "l ipns-base"},
    {"key/rm", "l ipns-base"},
    {"ls", "headers v resolve-type size stream s long l"},
    {"name/publish", "key k resolve=false lifetime t ttl sequence quieter Q ipns-base v1compat=true allow-offline=true "
                     "allow-delegated=true"},
    {"name/put", "force=false f=false allow-offline=true allow-delegated=true quiet q"},
    {"name/resolve", "recursive r nocache n stream s dht-timeout dhtt dht-record-count=16"},
    {"pin/add", "recursive r name n progress"},
    {"pin/ls", "type t quiet q name n stream s names"},
    {"pin/rm", "recursive r"},
    {"pin/update", "unpin"},
    {"pin/verify", "verbose quiet q"},
    {"refs", "format edges e unique u recursive r max-depth"},
    {"repo/gc", "stream-errors quiet q silent"},
    {"repo/stat", "size-only s human H"},
    {"repo/version", "quiet q"},
    {"resolve", "recursive r dht-timeout dhtt dht-record-count=16"},
    {"routing/findpeer", "verbose=false v=false"},
    {"routing/findprovs", "num-providers n verbose=false v=false"},
    {"routing/provide", "recursive=false r=false verbose=false v=false", "recursive r"},
    {"routing/put", "allow-offline=true"},
    {"stats/bw", "poll=false interval i"},
    {"swarm/addrs/local", "id"},
    {"swarm/peers", "verbose v direction identify latency streams=false"},
    {"version", "number n commit repo all"},
});

bool matches(std::string_view list, std::string_view name, std::string_view value) {
  return std::ranges::any_of(split_views(list, ' '), [&](std::string_view word) {
    const auto equals = word.find('=');
    if (word.ends_with('-'))
      return name.starts_with(word);
    return !word.empty() && word.substr(0, equals) == name && (equals == word.npos || word.substr(equals + 1) == value);
  });
}

/// Go reads several words as booleans, and a switch without a value as true.
std::string canonical_value(const std::string& value) {
  auto lower = ascii_lower(value);
  if (lower.empty() || lower == "t" || lower == "1")
    return "true";
  if (lower == "f" || lower == "0")
    return "false";
  return lower;
}

} // namespace option_rules

result<std::vector<std::string>> check_options(std::string_view command_name, const http::query& options,
                                               std::string_view more_applied) {
  using namespace option_rules;
  constexpr std::size_t max_ignored = 8, max_name = 64;
  const auto* own = std::ranges::find(rows, command_name, &row::command);
  const bool provides = std::ranges::find(providing_commands, command_name) != providing_commands.end();
  const std::array rules{every_command, own == rows.end() ? row{} : *own, provides ? providing : row{},
                         row{"", more_applied}};
  std::vector<std::string> ignored;
  for (const auto& option : options) {
    const auto value = canonical_value(option.second);
    const auto is_in = [&](std::string_view row::*list) {
      return std::ranges::any_of(rules, [&](const row& rule) { return matches(rule.*list, option.first, value); });
    };
    if (is_in(&row::applied))
      continue;
    if (is_in(&row::refused))
      return fail(errc::invalid_argument,
                  "Weir's `" + std::string{command_name} + "` does not support this value of the option `"
                      + option.first + "`. Leave the option out.",
                  option.second);
    if (ignored.size() < max_ignored)
      ignored.push_back(http::percent_encode(option.first.substr(0, max_name)));
  }
  return ignored;
}

} // namespace weir::api::kubo
