#pragma once
// Transactions as they travel between the members of a cluster.
#include "messages/types/result.hpp"
#include "messages/types/transaction.hpp"

namespace weir::records {

/// The journal's encoding, and the preconditions that the journal omits.
std::string encode_transaction(transaction t);
/// errc::data_too_new also for damaged input: an unknown table or event looks the same.
result<transaction> decode_transaction(std::string_view data);

/// Marks a transaction that every member must commit under the same revision. If this node cannot evaluate it, all
/// later transactions of its group fail too. It may be empty, as an entry of the journal is after an erasure.
inline void mark_replicated(transaction& t) {
  t.preconditions.push_back({table_id::cluster_state, {}, precondition::rule::absent, {}});
}
/// Removes the mark, and returns whether there was one.
inline bool take_replicated_mark(transaction& t) {
  if (t.preconditions.empty() || t.preconditions.back().table != table_id::cluster_state
      || !t.preconditions.back().key.empty())
    return false;
  t.preconditions.pop_back();
  return true;
}

/// Whether every member refuses the transaction with this error. Any other error is a fault of this node.
inline bool is_deterministic(const error& refusal) {
  return refusal.code == errc::conflict || refusal.code == errc::invalid_argument || refusal.code == errc::too_large;
}

} // namespace weir::records
