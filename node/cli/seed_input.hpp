#pragma once
#include "messages/types/result.hpp"

#include <string>

namespace weir::cli {

/// Reads the seed words from standard input. At a terminal it reads without echo until it has 24 words or an empty
/// line, and discards the rest of what was pasted, so that the shell gets none of it.
result<std::string> read_seed_words();

} // namespace weir::cli
