#pragma once
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir {

/// Gives the disk space of the file's runs of zeros back, from the offset on. The bytes and the size stay the same.
/// A file system that cannot do this is no error.
status free_zero_runs(const std::filesystem::path& path, std::uint64_t from);

/// Writes within the file's size. Runs of zeros become holes, where the file system has them.
status write_sparse_at(int fd, bytes_view data, std::uint64_t offset, const std::filesystem::path& path);

} // namespace weir
