#pragma once
// Which files of a vault the release gate lets go.
#include "actors/support/domain.hpp"
#include "actors/vaults/fill_plan.hpp"

#include <span>
#include <vector>

namespace weir::vaults {

/// The pieces that the vault's catalog has retired, and the parts that a base has replaced. The newest of `parts` must
/// be a whole chain of the node's history. `is_pruning` ends their 30 days.
std::vector<expired_file> find_expired_files(const domain& env, const records::reader& state,
                                             std::span<const surveyed_file> files, std::span<const part_file> parts,
                                             bool is_pruning);

} // namespace weir::vaults
