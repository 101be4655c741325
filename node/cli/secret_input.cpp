#include "node/cli/secret_input.hpp"

#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

#include <iostream>

#include <unistd.h>

namespace weir::cli {

result<std::string> read_secret_input(const std::string& path, std::string_view what) {
  if (path != "-" || ::isatty(STDIN_FILENO) == 0)
    return read_secret_file(path, what);
  std::string line;
  std::getline(std::cin, line);
  return line;
}

result<std::string> read_secret_text(const std::string& path, std::string_view what) {
  WEIR_TRY(auto raw, read_secret_input(path, what));
  WEIR_TRY(auto text, decode_text(raw));
  if (trim_spaces(text).empty())
    return fail(errc::invalid_argument, "The " + std::string{what} + " is empty.");
  if (!is_utf8(text))
    return fail(errc::malformed, "The " + std::string{what} + " is not text. Save it as UTF-8.");
  return std::string{trim_spaces(text)};
}

} // namespace weir::cli
