#pragma once
// Counts the accounts of usage.hpp from the records (internal to storage/records).
#include "storage/records/engine/engine.hpp"

namespace weir::records {

/// Numbers about the store: the revision that the accounts have, and 1 when they could not be kept.
inline constexpr std::string_view usage_head_mark = "usage-head", usage_stale_mark = "usage-stale";

bool is_usage_stale(engine& target);

/// Counts unless the accounts are current. They are not in a folder that an older version has written, in a backup, or
/// in the state that a new member of a cluster has copied. Call it before anything else reads or writes the records.
status recount_usage_if_stale(const std::shared_ptr<engine>& target);

/// Makes the next opening of the closed store count.
status mark_usage_stale(const std::filesystem::path& folder);

} // namespace weir::records
