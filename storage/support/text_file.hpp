#pragma once
// The reader for every file that a user writes: configuration, manifests, proofs, keys, tokens and credentials.
// A path may be a pipe, and "-" is standard input. messages/types/text.hpp lists the encodings.
#include "messages/types/result.hpp"

#include <functional>
#include <string>

namespace weir {

/// Returns the bytes of a file, for decode_text or single_line. errc::too_large over `max_size`.
result<std::string> read_user_file(const std::string& path, std::size_t max_size = 1 << 20);

/// The same for a file with a secret. Users pass the secret itself in place of the file's name by mistake, so an
/// error repeats `path` only if a file of that name exists. `what` names the file there, as in "key file".
result<std::string> read_secret_file(const std::string& path, std::string_view what, std::size_t max_size = 64 << 10);

/// Calls `take` with each decoded line, without its end, and its number from 1. Memory does not grow with the
/// file. errc::too_large for a line of more than `max_line` bytes.
status each_text_line(const std::string& path, std::size_t max_line,
                      const std::function<status(std::string_view, std::size_t)>& take);

} // namespace weir
