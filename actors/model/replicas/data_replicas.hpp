#pragma once
// Which replicated objects the local contents of a cluster need. In a cluster, `local` in a record means that some
// members have the bytes. A content is replicated as blocks until enough members have its pieces, and from then on only
// as those pieces.
#include "actors/model/replicas/replicas.hpp"
#include "actors/support/domain.hpp"

#include <map>
#include <span>

namespace weir::cluster {

/// The object that replicates the content's blocks, if any does: its batch, or else `content_object`.
result<object_id> find_object_of_content(const records::reader& state, const content_id& id);
/// Whether that object is replicated.
result<bool> is_content_replicated(const records::reader& state, const content_id& id);

bool is_replicated(const records::reader& state, const object_id& id);
result<bool> is_holder(const cluster_context& cluster, const records::reader& state, const object_id& id);
/// Whether the object is replicated, and no member has a copy, as after the forced removal of its only holder.
bool has_no_holder(const records::reader& state, const object_id& id);

/// Whether the piece is local and has as many copies as the members can hold.
result<bool> has_enough_copies(const cluster_context& cluster, const records::reader& state, const cid& piece_id);
/// The pieces of a content, or none if it is not completely packed.
result<std::vector<cid>> complete_pieces_of(const records::reader& state, const content_id& id);

/// Tells which contents need replicas of their blocks. It examines each piece once.
class block_needs {
public:
  block_needs(const cluster_context& cluster, const records::reader& state) : cluster_{cluster}, state_{state} {}

  /// Whether the content is local and one of its pieces is missing or has too few copies.
  result<bool> operator()(const content& c);
  /// The first of the pieces that fails `has_enough_copies`.
  result<std::optional<cid>> first_without_copies(const std::vector<cid>& pieces);

private:
  const cluster_context& cluster_;
  const records::reader& state_;
  std::map<cid, bool> pieces_;
};

/// Records that this member has the blocks. It does nothing on a node that is alone, or for a content that is
/// replicated already.
status replicate_content(const domain& d, const records::reader& state, const content& c, transaction_builder& t);
/// The same for the contents of one transaction. Small ones share batches.
status replicate_contents(const domain& d, const records::reader& state, std::span<const content> contents,
                          transaction_builder& t);

/// Whether a commit that failed with this error may still take effect, so that its blocks must stay.
bool may_commit_later(const domain& d, const error& why);

/// Whether this member's file of the piece counts for nothing and all allocated members have theirs.
result<bool> is_spare_piece(const cluster_context& cluster, const records::reader& state, const cid& piece_id);

} // namespace weir::cluster
