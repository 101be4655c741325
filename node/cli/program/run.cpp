#include "node/cli/program/run.hpp"

#include "adapters/http/outbound.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/safe_text.hpp"
#include "node/cli/help.hpp"
#include "node/cli/program/aliases.hpp"
#include "node/cli/program/commands.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/names.hpp"

#include <algorithm>
#include <ostream>
#include <poll.h>
#include <unistd.h>

namespace weir::cli {

namespace {

/// As `| head` does when it has enough.
bool reader_left() {
  pollfd output{STDOUT_FILENO, POLLOUT, 0};
  return ::poll(&output, 1, 0) == 1 && (output.revents & (POLLERR | POLLHUP)) != 0;
}

/// The help of a command, for programs.
std::string help_object(const command& c) {
  json::writer w;
  w.begin_object().member("command", c.name).member("arguments", c.arguments).member("summary", c.summary);
  w.member("example", c.example).key("options").begin_array();
  for (auto options : {std::span<const option>{c.options}, common_options()})
    for (const auto& o : options)
      w.begin_object().member("name", o.name).member("argument", o.argument).member("help", o.help).end_object();
  return w.end_array().end_object().take();
}

/// Of all commands, or of all that begin with the words before the options. False when there are none.
bool tell_several(std::span<const std::string> words, std::ostream& out) {
  auto options = std::ranges::find_if(words, [](const auto& word) { return word.starts_with("-"); });
  auto asked = [&](std::string_view option) { return std::find(options, words.end(), option) != words.end(); };
  if (!asked("--help") && !asked("-h"))
    return false;
  const auto group = join_with(std::span{words.begin(), options}, " ");
  const auto which = commands_below(group);
  if (!asked("--json") && !which.empty())
    out << (group.empty() && !asked("--all") ? overview() : command_list(which));
  else
    for (const auto& c : which)
      out << help_object(c) << '\n';
  return !which.empty();
}

/// Removes the common options that stand before the command, and returns them.
std::vector<std::string> take_leading_options(std::vector<std::string>& words) {
  auto end = words.begin();
  while (end != words.end()) {
    const auto name = end->substr(0, end->find('='));
    const bool takes_value = name == "--api" || name == "--token" || name == "--ca-file" || name == "--proxy";
    if (!takes_value && name != "--json" && name != "--help" && name != "-h")
      break;
    end += takes_value && name == *end && end + 1 != words.end() ? 2 : 1;
  }
  std::vector<std::string> taken{words.begin(), end};
  words.erase(words.begin(), end);
  return taken;
}

bool asks_for_json(std::span<const std::string> words) {
  const auto end = std::ranges::find(words, "--");
  return std::find(words.begin(), end, "--json") != end;
}

int report_usage_error(const std::string& name, const error& e, std::span<const std::string> words, std::ostream& err) {
  if (asks_for_json(words))
    err << error_json(name, {errc::usage, e.message, {}, {}}) << '\n';
  else
    err << "weir" << (name.empty() ? "" : " ") << name << ": " << printable(redact_secrets(e.message)) << '\n';
  return 2;
}

int run_command(std::vector<std::string> words, std::ostream& out, std::ostream& err) {
  auto leading = take_leading_options(words);
  if (!words.empty() && words[0] == "help") { // `weir help add` is `weir add --help`
    words.erase(words.begin());
    leading.emplace_back("--help");
  }
  if (!words.empty() && (words[0] == "--version" || words[0] == "-V"))
    words[0] = "version";
  if (!words.empty() && words[0] == "replication")
    words[0] = "rep";
  if (!words.empty() && words[0] == "preparation")
    words[0] = "prep";
  const auto known = commands_for(words);
  replace_alias(known, words);
  const bool no_command = words.empty();
  const auto operation = words.size() > 1 && words[0] == "api" ? operation_command(words[1]) : std::nullopt;
  auto which = no_command ? fail(errc::usage) : operation ? found_command{&*operation, 2} : find_command(known, words);
  if (const auto hint = which ? std::nullopt : unknown_command_hint(words))
    which = *hint;
  words.insert(which ? words.begin() + static_cast<std::ptrdiff_t>(which->words) : words.end(), leading.begin(),
               leading.end());
  if (!which) {
    if (tell_several(words, out))
      return 0;
    if (!no_command)
      return report_usage_error({}, which.error(), words, err);
    out << overview();
    return 2;
  }
  auto p = parse_arguments(*which->which, std::span{words}.subspan(which->words));
  if (!p)
    return report_usage_error(which->which->name, unknown_option_hint(*which->which, p.error()).value_or(p.error()),
                              words, err);
  if (p->has("help")) {
    out << (p->has("json") ? help_object(*which->which) + "\n" : command_help(*which->which));
    return 0;
  }
  context c{*which->which, *std::move(p), out, err};
  if (const auto set = http::configure_outbound(c.given().get("ca-file"), c.given().get("proxy")); !set)
    return c.fail(set.error());
  const auto outcome = run_with_names(c);
  return outcome ? *outcome : c.fail(outcome.error());
}

} // namespace

int run(std::vector<std::string> words, std::ostream& out, std::ostream& err) {
  const bool as_json = asks_for_json(words);
  int status = run_command(std::move(words), out, err);
  out.flush();
  if (out || reader_left())
    return status;
  const auto e = fail(errc::io, "Standard output could not be written, so the output is incomplete.");
  err << (as_json ? error_json({}, e) : "weir: " + to_string(e)) << '\n';
  return status == 0 ? 1 : status;
}

} // namespace weir::cli
