#include "node/cli/setup/questions.hpp"

#include "messages/types/text.hpp"

#include <iostream>
#include <random>

#include <unistd.h>

namespace weir::cli {

namespace {

result<std::string> ask_until_valid(context& c, const question& q) {
  for (std::string line;;) {
    c.err() << q.text << (q.suggestion.empty() ? "" : " [" + q.suggestion + "]") << "\n> " << std::flush;
    if (!std::getline(std::cin, line))
      return fail(errc::cancelled, "The input ended. Nothing was written.");
    auto answer = trim_spaces(line).empty() ? q.suggestion : std::string{trim_spaces(line)};
    const auto checked = q.check(answer);
    if (checked)
      return answer;
    c.note(checked.error().message);
  }
}

} // namespace

bool is_interactive(context& c) {
  return !c.given().has("yes") && ::isatty(STDIN_FILENO) == 1;
}

result<std::string> answer_to(context& c, const question& q) {
  if (c.given().has(q.option)) {
    if (const auto checked = q.check(c.given().get(q.option)); !checked)
      return fail(errc::usage, "--" + q.option + ": " + checked.error().message);
    return c.given().get(q.option);
  }
  if (is_interactive(c))
    return ask_until_valid(c, q);
  if (q.is_required)
    return fail(errc::usage, "Pass --" + q.option + ", or run the command at a terminal without --yes. " + q.text);
  return q.suggestion;
}

bool is_confirmed(context& c, const std::string& text) {
  const auto check = [](const std::string& typed) -> status {
    const auto answer = ascii_lower(typed);
    if (answer == "yes" || answer == "y" || answer == "no" || answer == "n")
      return {};
    return fail(errc::usage, "Answer yes or no.");
  };
  return ascii_lower(ask_until_valid(c, {"", text, "yes", false, check}).value_or("no")).starts_with('y');
}

status check_written_words(context& c, const std::string& words) {
  const auto all = split_at(words, ' ');
  const auto half = all.size() / 2;
  std::random_device random;
  for (const auto first : {std::size_t{0}, half}) {
    const auto place = first + std::uniform_int_distribution<std::size_t>{0, half - 1}(random);
    const auto check = [&all, place](const std::string& typed) -> status {
      if (ascii_lower(typed) == all[place])
        return {};
      return fail(errc::usage, "That is not the word. Compare your paper with the words above.");
    };
    const auto text = "To check your paper: what is word " + std::to_string(place + 1) + "?";
    if (!ask_until_valid(c, {"", text, "", true, check}))
      return fail(errc::cancelled, "The input ended, and the configuration was not written. Run the command again "
                                   "with --force, which shows the same words.");
  }
  return {};
}

} // namespace weir::cli
