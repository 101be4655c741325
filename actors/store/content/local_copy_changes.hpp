#pragma once
// The transactions that offload or restore many contents. A whole group takes one write. If only some of its members
// are meant, those move to a new group.
#include "actors/model/contents/placed_sets.hpp"
#include "actors/support/committer.hpp"

namespace weir {

/// A transaction takes no further set once it writes this many content rows.
inline constexpr std::size_t max_rewritten_contents = 1024;

/// The members of one set that a request names.
struct set_share {
  content_set set;
  std::vector<content_id> ids;

  bool is_whole() const { return ids.size() == set.count; }
};

/// Visits the sets of these contents until `visit` returns false. `ids` is sorted and has no duplicates. It reads a
/// record for each set and not for each content, and skips ids that have none.
status each_share(const records::reader& state, std::span<const content_id> ids,
                  const std::function<result<bool>(set_share)>& visit);
/// The bytes of the share's files.
result<std::uint64_t> size_of(const records::reader& state, const set_share& share);

/// Fails with the reason why the set cannot be offloaded in its present state.
status check_offloadable(const records::reader& state, const content_set& set);

// Call `records::group_contents` after these two.

/// The caller has checked that the set can be offloaded, and has run the retrieval check unless `force` is set.
status offload_share(const records::reader& state, const set_share& share, bool force, transaction_builder& t);
/// The caller claims the files of the set's pieces, and calls `record_local_piece` for each.
status restore_share(const records::reader& state, const set_share& share, transaction_builder& t);

/// Offloads those of the borrowed contents whose new deals are active. `settled` gets the contents whose notes can go:
/// these, the removed ones, and with `settles_offloaded` those that are not local.
result<transaction_builder> offload_borrowed(const records::reader& state, const records::record_store& local,
                                             std::span<const content_id> ids, bool settles_offloaded,
                                             std::vector<content_id>& settled);

} // namespace weir
