#pragma once
// The questions of `weir init`. They go to standard error.
#include "node/cli/context.hpp"

namespace weir::cli {

struct question {
  std::string option, text;
  std::string suggestion;  ///< the answer of an empty line
  bool is_required = true; ///< a script must give the option, instead of getting the suggestion
  std::function<status(const std::string&)> check;
};

/// Whether questions may be asked: standard input is a terminal, and --yes was not given.
bool is_interactive(context& c);

/// Takes the answer from the option, or else from the terminal.
result<std::string> answer_to(context& c, const question& q);

/// Asks at the terminal, where an empty line is a yes. The end of the input is a no.
bool is_confirmed(context& c, const std::string& text);

/// Asks for two of the words until they are right. errc::cancelled if the input ends.
status check_written_words(context& c, const std::string& words);

} // namespace weir::cli
