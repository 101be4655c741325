#include "node/cli/secret_input.hpp"

#include "messages/types/text.hpp"
#include "node/cli/interrupt.hpp"
#include "storage/support/text_file.hpp"

#include <iostream>

#include <sys/stat.h>
#include <termios.h>
#include <unistd.h>

namespace weir::cli {

result<std::string> read_secret_input(const std::string& path, std::string_view what) {
  termios before{};
  if (path != "-" || ::tcgetattr(STDIN_FILENO, &before) != 0)
    return read_secret_file(path, what);
  auto restore = [before] { ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before); }; // the shell gets no rest of a paste
  const when_interrupted restore_on_signal{restore};
  auto silent = before;
  silent.c_lflag = (silent.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
  if (::tcsetattr(STDIN_FILENO, TCSANOW, &silent) != 0)
    return fail(errc::io, "The terminal would show the " + std::string{what} + ". Read it from a file instead.");
  std::cerr << "Enter the " << what << ": " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  restore();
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

void restrict_output_file() {
  struct stat file {};
  if (::fstat(STDOUT_FILENO, &file) == 0 && S_ISREG(file.st_mode))
    ::fchmod(STDOUT_FILENO, file.st_mode & S_IRWXU); // some file systems have no modes
}

} // namespace weir::cli
