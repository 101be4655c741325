#pragma once
// Which replicated objects the local contents of a cluster need. In a cluster, `local` in a record means that some
// members have the bytes. A content is replicated as blocks until enough members have its pieces, and from then on only
// as those pieces.
#include "actors/cluster/objects/replicas.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

bool is_replicated(const records::reader& state, const object_id& id);
result<bool> is_holder(const cluster_context& cluster, const records::reader& state, const object_id& id);
/// Whether the object is replicated, and no member has a copy, as after the forced removal of its only holder.
bool has_no_holder(const records::reader& state, const object_id& id);

/// Runs `then` when this member's records are current, so that a missing record means something. It runs at once on a
/// node that is alone.
void when_caught_up(caf::scheduled_actor* self, const domain& d, const std::function<void()>& then);

/// Whether the content is local and one of its pieces is missing or has too few copies.
result<bool> needs_block_replicas(const cluster_context& cluster, const records::reader& state, const content& c);

/// Records that this member has the blocks. It does nothing on a node that is alone, or for a content that is
/// replicated already.
status replicate_content(const domain& d, const records::reader& state, const content& c, transaction_builder& t);

/// Calls `done` when --ack-replicas members have a content that was just stored; at once on a node that is alone.
void await_acknowledgement(caf::scheduled_actor* self, const domain& d, const content_id& id, const commit_done& done);

/// Whether a commit that failed with this error may still take effect, so that its blocks must stay.
bool may_commit_later(const domain& d, const error& why);

/// Whether this member's file of the piece counts for nothing and all allocated members have theirs.
result<bool> is_spare_piece(const cluster_context& cluster, const records::reader& state, const cid& piece_id);

} // namespace weir::cluster
