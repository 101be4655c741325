#include "node/cli/confirmation.hpp"

#include <iostream>

#include <unistd.h>

namespace weir::cli {

option yes_option(std::string help) {
  return {"yes", "", std::move(help), false, {}, not_sent};
}

status confirm(context& c, const std::string& effect, const std::string& subject) {
  if (c.given().has("yes") || c.given().has("dry-run"))
    return {};
  if (c.json() || ::isatty(STDIN_FILENO) != 1 || ::isatty(STDERR_FILENO) != 1)
    return fail(errc::usage, effect + " Pass --yes to confirm it.", subject);
  c.out() << std::flush;
  c.err() << printable(effect) << " Continue? [no]\n> " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  const auto answer = ascii_lower(trim_spaces(line));
  return answer == "yes" || answer == "y" ? status{} : fail(errc::cancelled, "Nothing was changed.");
}

} // namespace weir::cli
