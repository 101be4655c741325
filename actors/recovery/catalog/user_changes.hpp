#pragma once
// Dates the newest change by a user in chain epochs. The journal has only the times of the node's clock.
#include "actors/model/catalog/part_chain.hpp"
#include "storage/records/store.hpp"

#include <atomic>

namespace weir::recovery {

/// The store's head, the chain's epoch and the node's time, read together.
struct journal_moment {
  revision head{};
  epoch at = no_epoch;
  unix_ms time{};
};

/// The newest change by a user up to `now`. The survey must have a state.
///
/// It blocks. It reads the journal backwards, and a local table keeps the result, so each change is dated once.
result<user_change> newest_user_change(records::record_store& store, const catalog_survey& survey,
                                       const journal_moment& now, const std::atomic<bool>& stopping);

} // namespace weir::recovery
