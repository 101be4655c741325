#pragma once
// What becomes of a provider's record when it was asked, and what a deal does to
// its name: who accepts is used again, and who is at fault for an end is left
// alone for a while (part of the transactions in deal_records).
#include "actors/model/deals/plan.hpp"
#include "actors/support/committer.hpp"

namespace weir {

/// Our own results in the record (deals, failures, back-off) stay as they are; without news the record does, too.
result<transaction_builder> note_provider(const records::reader& state, const provider& known, epoch now);

status credit_provider(const records::reader& state, const address& id, epoch now, transaction_builder& t);

/// `before`, `ended`: the deal before and after its bad end.
status blame_provider(const records::reader& state, const deal& before, const deal& ended, const deal_policy& policy,
                      epoch now, transaction_builder& t);

/// Counts a failure for a copy that was written off through the provider's fault. The copies of one incident count
/// once.
void count_lost_copy(provider& holder, const deal& lost, epoch now);
/// The same in a transaction, for the provider that holds `lost`.
status count_lost_copy(const records::reader& state, const deal& lost, epoch now, transaction_builder& t);

/// What to append to the provider's words if a setting of this node may have ended the deal; otherwise empty.
std::string remedy_for(const deal& ended, epoch now);

} // namespace weir
