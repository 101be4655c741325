#pragma once
// Runs another program to its end.
#include <cstdint>
#include <string>
#include <vector>

namespace weir::cli {

enum class program_output : std::uint8_t { shown, hidden };

/// The program is searched in PATH, and has no input. It prints to standard error, because standard output is kept
/// for results such as the seed words.
bool succeeds(std::vector<std::string> words, program_output text = program_output::shown);

} // namespace weir::cli
