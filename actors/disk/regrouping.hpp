#pragma once
// The transactions that keep the number of sets small (docs/internals/groups.md). They emit no events, and every
// content reads the same before and after. Each is empty if there is nothing to do.
#include "actors/support/committer.hpp"

namespace weir {

/// The most contents that one of these transactions reads and writes.
inline constexpr std::size_t max_regrouped_contents = 1024;

/// Groups the piece's loose contents with ids above `after`. Sets `after` to where the next call continues, or clears
/// it.
result<transaction_builder> group_loose_contents(const records::reader& state, const cid& piece_id, content_id& after);
/// Moves the members of one small group of the piece into an equal group that has room for them.
result<transaction_builder> merge_small_group(const records::reader& state, const cid& piece_id);
/// Merges loose contents and small groups of a bucket that is still open, if that at least halves their number.
result<transaction_builder> merge_waiting_sets(const records::reader& state, const bucket_id& id);
/// A group stays without members if a transaction that has not passed `settle_groups` takes its last one.
result<transaction_builder> remove_empty_groups(const records::reader& state);

} // namespace weir
