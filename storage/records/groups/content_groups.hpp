#pragma once
// Reads and changes many contents at once (docs/internals/groups.md).
//
// A group stores the fields that its members share. Readers merge them in, and a member that is changed alone becomes
// loose. So code that handles single contents needs nothing from this file.
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

#include <span>

namespace weir::records {

inline constexpr std::size_t max_group_members = 2048;
/// A transaction takes no further set once it changes this many contents. A watch sends it as one message, with a
/// record for each content, and released clients accept 8 MiB.
inline constexpr std::size_t max_contents_per_transaction = 2048;

/// One group that has members, or one loose content.
struct content_set {
  /// The loose content, or the member with the lowest id. The other members differ only in id, name, CID, sizes,
  /// creation, and the times in `life` from before they joined. They have at most one placement, in the same piece.
  content sample;
  revision rev; ///< of the group's record, or of the loose content
  std::uint64_t count = 0, size = 0, dag_size = 0, blocks = 0, files = 0; ///< sums over the members
  cid group_piece{};                                                      ///< empty for a batch and for a loose content
  revision members_rev{};           ///< the last change of a single member; 0 if there was none
  std::vector<moment> group_life{}; ///< as the group's record has it

  bool is_group() const { return !sample.group.value.empty(); }
  const group_id& group() const { return sample.group; }
  /// The subject of its events, and the argument of `find_set`.
  std::string key() const;
};

// Reading. A function that lists sets reads one member of each group.

content_set loose_set(stored<content> c);
/// The key of the set that has this content: "group/" and the group's id, or the id of a loose content.
std::string set_key(const content& c);
std::string set_key(const group_id& group);
/// The group that a set's key or an event's subject names. Empty for anything else.
group_id group_of_key(std::string_view key);
/// Takes a set's key or the id of any content, and so the subject of any `content.*` event. A member's id gives its
/// whole group. Nothing if the content is gone or the group has no members any more.
result<std::optional<content_set>> find_set(const reader& state, std::string_view key);
result<std::optional<content_set>> find_set(const reader& state, const group_id& group);

/// Each set once, including loose contents whose old place the piece is.
result<std::vector<content_set>> sets_of_piece(const reader& state, const cid& piece);
/// The empty id gives the unassigned contents.
result<std::vector<content_set>> sets_of_bucket(const reader& state, const bucket_id& bucket);
result<std::vector<content_set>> sets_of_owner(const reader& state, const owner_id& owner);

/// Returns false to stop. The following functions visit the groups first, oldest first, and keep nothing in memory.
using set_visitor = std::function<result<bool>(content_set)>;
status each_set(const reader& state, const set_visitor& visit);
status each_set_of_piece(const reader& state, const cid& piece, const set_visitor& visit);
status each_set_of_bucket(const reader& state, const bucket_id& bucket, const set_visitor& visit);
status each_set_of_owner(const reader& state, const owner_id& owner, const set_visitor& visit);

/// Decides by a group's record, which costs a fraction of its set. `shared` has no id, name, CID, sizes or creation.
using group_filter = std::function<bool(const content& shared)>;
/// These visit the groups that pass the filter, and every loose content.
status each_set_if(const reader& state, const group_filter& wanted, const set_visitor& visit);
status each_set_of_piece_if(const reader& state, const cid& piece, const group_filter& wanted,
                            const set_visitor& visit);
status each_loose_set(const reader& state, const set_visitor& visit);

/// In the order of ids. `member_ids` reads only an index.
result<std::vector<content_id>> member_ids(const reader& state, const content_set& set,
                                           std::size_t limit = max_group_members, const content_id& after = {});
result<std::vector<stored<content>>> members_of(const reader& state, const content_set& set,
                                                std::size_t limit = max_group_members, const content_id& after = {});

// Writing.

/// Makes the transaction conflict with any change of the set, including a member that joins, leaves or is written.
void require_unchanged(transaction_builder& t, const content_set& set);
/// Gives every member the shared fields of `changed`, which is a changed copy of the sample, and the moments that were
/// appended to its life. Implies `require_unchanged`. A group must stay fit for grouping: remove members one by one.
void update_set(transaction_builder& t, const content_set& set, const content& changed);
/// Emits the event for each content that is a member after the transaction. Pass the sample's facts: those named
/// "name", "cid" and "size" are replaced by each member's own.
void say_for_set(transaction_builder& t, const content_set& set, event_kind kind, facts fields = {});

struct grouping {
  std::size_t min_members = 2; ///< fewer equal contents stay loose
  /// Fills matching groups of the same piece before it creates one. Such a group is not among the returned sets.
  bool join_existing = false;
};

/// Groups the contents that `t` writes as loose ones, by their shared fields and their piece. Call it last: first
/// write contents, placements and events one by one, on `state`. Equal events of all members become one event.
///
/// Returns the new groups and the written contents that stay loose.
/// These sets serve `say_for_set`, but not `update_set`.
result<std::vector<content_set>> group_contents(const reader& state, transaction_builder& t, grouping options = {});
/// Writes a content, member or not, unchanged and loose, so that `group_contents` takes it.
void write_loose(transaction_builder& t, const stored<content>& c);

/// Completes a transaction that was built on `state`: members whose placements change become loose, and groups that
/// lose their last member are deleted. The committer calls it. Call it before any other way to the store.
status settle_groups(const reader& state, transaction& t);

} // namespace weir::records
