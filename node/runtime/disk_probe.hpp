#pragma once
// Measures the free space for the disk account.
#include <cstdint>
#include <filesystem>
#include <functional>

namespace weir {

/// A member leaves this for the records and the Raft log, without which it cannot even report that it is full.
constexpr std::uint64_t member_reserved_bytes = 16 << 20;

/// The size of the records' write buffer on the disk of this folder. A small disk gets a small one.
std::size_t write_buffer_on(const std::filesystem::path& folder);

/// Returns a function that gives the free bytes on the disk of `pieces`, less the room to write and rebuild `records`
/// and less `reserved`. A file system that reports no size has no limit. It is for one thread at a time.
std::function<std::uint64_t()> make_disk_probe(std::filesystem::path pieces, std::filesystem::path records,
                                               std::uint64_t reserved);

} // namespace weir
