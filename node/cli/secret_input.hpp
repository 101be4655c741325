#pragma once
// Secrets that a command reads from a file or from standard input ("-"). They are never arguments, which other users
// of the machine can read, and no error repeats them.
#include "messages/types/result.hpp"

#include <string>
#include <string_view>

namespace weir::cli {

/// Returns the bytes of the whole file. At a terminal, it prompts with `what` and reads one line without echo.
result<std::string> read_secret_input(const std::string& path, std::string_view what);

/// Returns the file as decoded, trimmed text. errc::invalid_argument when it is empty.
result<std::string> read_secret_text(const std::string& path, std::string_view what);

/// If standard output is a file, makes it private to its owner. Call it before a secret is printed.
void restrict_output_file();

} // namespace weir::cli
