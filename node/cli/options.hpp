#pragma once
// The command line as data: every command is one entry with its options, a
// sentence and an example. Parsing, help, "did you mean" and the completion
// of the shells all come from these tables.
#include "messages/types/result.hpp"
#include "messages/types/text.hpp"

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

struct option {
  std::string name;     ///< without the dashes
  std::string argument; ///< a placeholder such as "SIZE", which also selects the parser; empty for a switch
  std::string help;
  bool repeated = false;
  std::vector<std::string> choices = {};
  std::string field = {}; ///< the request field that it sets, if not its name; "mode=direct" fixes the value
};

/// The `field` of an option that is not sent to the node.
inline constexpr const char* not_sent = "-";

class context;

struct command {
  /// Returns the exit status. The caller prints an error and derives the status from its code.
  using function = std::function<result<int>(context&)>;

  /// `usage` is the name and the placeholders, as in "car extract FILE [PATH]". Brackets mark an optional argument and
  /// "…" a repeated one. `example` is what follows the name in a working command line.
  command(std::string_view usage, std::string summary, std::string example, function run,
          std::vector<option> options = {});

  command with_summary(std::string text) && {
    summary = std::move(text);
    return std::move(*this);
  }
  std::string usage() const { return "weir " + name + (arguments.empty() ? "" : " ") + arguments; }
  /// The placeholder of a positional argument, without its brackets and "…"; empty when there is none.
  std::string placeholder(std::size_t index) const;
  /// One of its own options or a common one; null when there is none.
  const option* find_option(std::string_view option_name) const;

  std::string name, arguments, summary, example;
  function run;
  std::vector<option> options;
};

/// The one-letter form of an option, or 0.
char short_option(std::string_view name);

/// Options that every command knows.
std::span<const option> common_options();

/// What was typed, checked against the command's table.
struct parsed {
  std::vector<std::string> arguments;
  std::map<std::string, std::vector<std::string>, std::less<>> options;
  /// For each argument that directly follows the value of an option, its index and that option.
  std::map<std::size_t, std::string> preceding_options{};

  bool has(std::string_view name) const { return options.find(name) != options.end(); }
  std::string get(std::string_view name, std::string otherwise = {}) const;
  std::vector<std::string> all(std::string_view name) const;
};

/// errc::usage names what was not understood and what is nearest to it.
result<parsed> parse_arguments(const command& c, std::span<const std::string> words);

/// The command that the first words name, and how many words that took.
/// errc::usage with the nearest command otherwise.
struct found_command {
  const command* which = nullptr;
  std::size_t words = 0;
};
result<found_command> find_command(std::span<const command> commands, std::span<const std::string> words);

} // namespace weir::cli
