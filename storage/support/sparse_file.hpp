#pragma once
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir {

/// Writes within the file's size. Runs of zeros become holes, where the file system has them.
status write_sparse_at(int fd, bytes_view data, std::uint64_t offset, const std::filesystem::path& path);

} // namespace weir
