#pragma once
// Connects the disk account to the records and to the services that watch and make room.
#include "actors/disk/disk_survey.hpp"
#include "actors/support/domain.hpp"

namespace weir {

/// Call it before any actor starts. Without `d.detach` nothing is cached.
void connect_disk_account(const domain& d, const std::shared_ptr<piece_shelf>& shelf, const disk_policy& policy,
                          std::function<std::uint64_t()> free_bytes);

/// The bytes of all piece files and of the data that is not packed yet. It blocks.
result<std::uint64_t> size_of_local_data(const records::reader& state, piece_shelf& shelf);

} // namespace weir
