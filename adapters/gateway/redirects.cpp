#include "adapters/gateway/redirects.hpp"

#include "adapters/http/url.hpp"
#include "storage/ipld/path.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <vector>

namespace weir::gateway {

namespace {

constexpr std::size_t max_redirect_target = 8 << 10;

/// Maps ":name" to its percent-encoded value.
using placeholders = std::map<std::string_view, std::string>;

std::vector<std::string_view> words_of_rule(std::string_view line) {
  constexpr std::string_view spaces = " \t\r";
  std::vector<std::string_view> words;
  for (auto start = line.find_first_not_of(spaces); start != line.npos;) {
    const auto end = line.find_first_of(spaces, start);
    words.push_back(line.substr(start, end - start));
    start = line.find_first_not_of(spaces, end);
  }
  return words;
}

std::optional<redirect> parse_rule(const std::vector<std::string_view>& words) {
  constexpr std::array<std::string_view, 9> statuses{"200", "301", "302", "303", "307", "308", "404", "410", "451"};
  if (words.size() < 2 || words.size() > 3 || !words[0].starts_with('/') || words[0].find('*') < words[0].size() - 1
      || (words.size() == 3 && std::ranges::find(statuses, words[2]) == statuses.end())
      || std::ranges::any_of(words[1], [](unsigned char c) { return c < 0x20 || c == 0x7f; }))
    return std::nullopt;
  redirect rule{std::string{words[1]}, words.size() == 3 ? std::stoi(std::string{words[2]}) : 301};
  constexpr std::array<std::string_view, 4> schemes{"http://", "https://", "ipfs://", "ipns://"};
  const bool is_url = std::ranges::any_of(schemes, [&](std::string_view s) { return rule.target.starts_with(s); });
  if (!rule.target.starts_with('/') && !(is_url && rule.is_external()))
    return std::nullopt;
  return rule;
}

/// Empty segments are skipped, so that a request cannot turn the target into "//host".
std::optional<placeholders> match_rule(std::string_view pattern, std::string_view path) {
  placeholders found;
  for (auto wanted = ipld::take_name(pattern); !wanted.empty(); wanted = ipld::take_name(pattern)) {
    if (wanted == "*") {
      path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
      found[":splat"] = http::percent_encode(path, true);
      return found;
    }
    const auto name = ipld::take_name(path);
    if (wanted.starts_with(':') && !name.empty())
      found[wanted] = http::percent_encode(name);
    else if (name != http::percent_decode(wanted).value_or(std::string{wanted}))
      return std::nullopt;
  }
  return ipld::take_name(path).empty() ? std::optional{found} : std::nullopt;
}

/// Where one name begins with another, the longer one counts.
std::string fill_placeholders(std::string_view target, const placeholders& values) {
  std::string out;
  while (!target.empty() && out.size() <= max_redirect_target) {
    const auto used =
        !target.starts_with(':') ? values.rend() : std::find_if(values.rbegin(), values.rend(), [&](const auto& value) {
          return target.starts_with(value.first);
        });
    out += used == values.rend() ? target.substr(0, 1) : std::string_view{used->second};
    target.remove_prefix(used == values.rend() ? 1 : used->first.size());
  }
  return out;
}

} // namespace

result<std::optional<redirect>> find_redirect(std::string_view rules, std::string_view path) {
  std::optional<redirect> found;
  for (std::size_t number = 1; !rules.empty(); ++number) {
    const auto words = words_of_rule(rules.substr(0, rules.find('\n')));
    rules.remove_prefix(std::min(rules.find('\n'), rules.size() - 1) + 1);
    if (words.empty() || words[0].starts_with('#'))
      continue;
    const auto rule = parse_rule(words);
    if (!rule)
      return fail(errc::malformed, "Line " + std::to_string(number) + " of _redirects must be `/FROM TO [STATUS]`.", {},
                  "a status of 200, 301, 302, 303, 307, 308, 404, 410 or 451");
    if (const auto values = found ? std::nullopt : match_rule(words[0], path))
      found = redirect{fill_placeholders(rule->target, *values), rule->status};
  }
  if (found && found->target.size() > max_redirect_target)
    return fail(errc::malformed, "A rule of _redirects makes a target that is too long.", {},
                std::to_string(max_redirect_target) + " bytes");
  return found;
}

} // namespace weir::gateway
