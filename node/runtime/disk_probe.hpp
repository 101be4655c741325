#pragma once
// Measures the free space for the disk account.
#include <cstdint>
#include <filesystem>
#include <functional>

namespace weir {

/// Returns a function that gives the free bytes on the disk of `pieces`, less the room to write and rebuild `records`.
/// A file system that reports no size has no limit. It is for one thread at a time.
std::function<std::uint64_t()> make_disk_probe(std::filesystem::path pieces, std::filesystem::path records);

} // namespace weir
