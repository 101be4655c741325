#pragma once
// The rule that a node starts only on its whole data folder. Without its records it would delete its blocks as garbage,
// and what it wrote below an empty mount point would vanish when the disk is mounted.
//
// Each start lists the parts that it uses in the file `parts`, one per line: `records`, `blocks`, and `pieces` if that
// is a mount point. An ordinary `pieces` is empty whenever all data is offloaded, so its emptiness is no evidence.
//
// A member of a cluster is exempt, because it copies what it lacks from the other members.
#include "messages/types/result.hpp"
#include "storage/records/store.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace weir {

bool is_member_folder(const std::filesystem::path& data);
/// Whether `records/` has a file of the shared database or of the journal. The local tables do not count.
bool has_record_files(const std::filesystem::path& data);
/// Those of "records", "blocks" and "pieces" that the folder had and now lacks.
std::vector<std::string> missing_parts(const std::filesystem::path& data);
/// Whether the folder had records, and `store` has no transaction.
bool has_lost_records(const std::filesystem::path& data, const records::record_store& store);

/// Fails with errc::not_found, the first missing part and the way out. It writes nothing, so call it before the folder
/// is opened, which would create the part.
status check_parts(const std::filesystem::path& data);
/// The same for records that have opened empty.
status check_opened_records(const std::filesystem::path& data, const records::record_store& store);
/// For commands that open a member's records themselves, and so cannot wait for a copy.
status check_member_records(const std::filesystem::path& data);

/// Writes the file `parts` at the end of a start. A failure is logged, because a node must start on a full disk.
void remember_parts(const std::filesystem::path& data, const records::record_store& store);
/// Accepts the folder as it is, after a repair or a restore.
status forget_parts(const std::filesystem::path& data);

} // namespace weir
