#pragma once
// The databases that a node needs besides the record store: the pack index and Raft's log. `data` is the data folder.
#include "storage/records/store.hpp"

namespace weir::records {

/// What a read or a check has found and no repair has removed yet.
std::vector<damage> known_damage_of_other_databases(const std::filesystem::path& data);
/// Reads all their files, also while they are in use, and updates what is known.
result<std::vector<damage>> check_other_databases(const std::filesystem::path& data);
/// Corrects their files where that loses nothing, and adds a sentence for each to `actions`. They must be closed.
status correct_other_databases(const std::filesystem::path& data, std::vector<std::string>& actions);

/// errc::corrupt if opening the pack index or the local tables would repair them, and so hide their damage from a
/// check.
status check_derived_databases(const std::filesystem::path& data);

bool is_damage_of_other_database(const damage& found);

inline constexpr const char* raft_log_remedy =
    "Run `weir store check --data DIR --repair`. If the damage remains, remove this member and join with a new folder, "
    "or delete `cluster/raft` and run `weir cluster recover-majority` if the other members are lost.";

} // namespace weir::records
