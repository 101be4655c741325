#pragma once
// The file `landmark` of the data folder has a finalized tipset, by which the next run recognizes the chain. Its lines
// are the height, each block's CID, and "sum" with the CRC-32C of those lines. Older files have no sum.
#include "messages/actors/chain.hpp"

#include <filesystem>

namespace weir {

/// errc::not_found, errc::corrupt, errc::io.
result<tipset> load_landmark(const std::filesystem::path& data);
/// Returns a tipset without CIDs if the file is missing or damaged, because a damaged one would reject the right chain.
tipset read_landmark(const std::filesystem::path& data);
void write_landmark(const std::filesystem::path& data, const tipset& final);

} // namespace weir
