#pragma once
// What the records say of vaults as a whole. The functions that take a reader block.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/support/domain.hpp"

#include <optional>

namespace weir::vaults {

/// The time that dates a vault's files: the chain's where there is one, and otherwise the node's. Nothing while the
/// node has not seen its chain.
std::optional<unix_ms> trusted_time(const domain& env);

/// Vaults leave out the CARs of data sets, and plain pieces unless they were added for those.
result<bool> takes_piece(const records::reader& state, const vault& record, const piece& p);

/// Whether contents wait for a piece. A bucket with a schedule does not count.
result<bool> has_unpacked_data(const records::reader& state);

/// What the vault lacks of all that it takes, as phrases such as "the newest run of home". It is up to date if that is
/// empty. At most ten.
result<std::vector<std::string>> find_gaps(const records::reader& state, const vault& record);

/// How far the catalogs of the vaults reach. One on the node's own disk counts only if there is no other.
struct catalog_reach {
  revision through{};
  unix_ms time{};
};
result<catalog_reach> reach_of_vaults(const records::reader& state);

/// The names of the vaults that have this run or a later one, as in "main and spare". Those of all if none has it
/// alone.
result<std::string> holders_of_run(const records::reader& state, const collection_id& id, std::uint64_t number);

} // namespace weir::vaults
