#pragma once
// Files are real, in a tmpfs. What the kernel reports about them and would differ between two runs is replaced: their
// times, their inode numbers, and the free space.
#include <cstdint>
#include <string>

namespace weir::sim {

/// From now on, the time of a file that is written is the simulated time at which the program first looks at it.
void simulate_file_times();

/// The bytes that the files below `folder` occupy.
std::uint64_t used_bytes(const std::string& folder);

} // namespace weir::sim
