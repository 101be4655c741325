#pragma once
// How long a job waits for its deals: in all (`cold.dealTimeout`), and for each in each state. What was signed cannot
// be taken back, so a timeout ends the waiting, never the deal (docs/decisions/0012-providers-that-do-not-answer.md).
#include "messages/actors/ffs_layers.hpp"

#include <optional>

namespace weir::ffs {

/// errc::timeout with the epochs that have passed and the limit, once the job's time is over.
std::optional<err_cause> job_overdue(const cold_store& wish, epoch now);

/// The same once the deal has been in its state for as long as the config allows. A job that finds it there waits
/// that long itself.
std::optional<err_cause> deal_overdue(const deal& d, const cold_store& wish, epoch now);

/// Where those that are under way stood when the job stopped waiting.
std::vector<deal_error> left_waiting(const std::vector<deal>& deals, epoch now);

} // namespace weir::ffs
