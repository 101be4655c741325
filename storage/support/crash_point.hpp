#pragma once
// Named places at which a test can kill the process, as a power cut would:
// nothing is flushed, no destructor runs. Every step with a durable effect
// has one, so that the kill test can stop the node between any two of them.
//
//   WEIR_CRASH_AT=name        dies at the first hit of `name`
//   WEIR_CRASH_AT=name:N      dies at its N-th hit
//   WEIR_CRASH_RANDOM=SEED:P  dies at any hit with a chance of P in 1,000
//
// A name that is not in the table below does not compile; a lint rule wants
// each name used. With neither variable set a crash point is one load.
#include <atomic>
#include <cstddef>
#include <span>
#include <string_view>

namespace weir {

namespace detail {

/// The whole list. Grouped by the room that passes them; order is of no meaning.
inline constexpr std::string_view crash_names[] = {
    // storage/support
    "file.written", // the temporary file is complete, not yet renamed
    "file.renamed", // renamed, the folder not yet synced
    // actors/encryption
    "seed.retired",    // the keys of the old seed are committed, the new seed is not installed
    "reencrypt.moved", // the contents are in their encrypted pieces, the caller was not told
    // actors/warm
    "warm.uploaded",    // the provider has the bytes, and no permission was sent
    "warm.permitted",   // the attempt is committed, the permission was not sent
    "warm.submitted",   // the provider has taken the permission, the deal is still intended
    "warm.observed",    // a part of what the chain shows of a set is committed
    "warm.released",    // the copy no longer counts, its removal was not requested
    "warm.removing",    // the provider has taken the removal
    "warm.closed",      // the set is closed, its termination was not requested
    "warm.terminating", // the provider has taken the termination
    // storage/blocks
    "blocks.staged",    // a group of blocks is written, not synced
    "blocks.synced",    // synced, without their names
    "blocks.named",     // renamed, the folders not yet synced
    "blocks.published", // durable, nobody was told
    "packs.written",    // a pack of the store's own is durable, nobody knows of it
    "packs.compacted",  // the same, of what is needed of an old one
    "packs.replaced",   // it is served, and so is the old one
    "packs.appended",   // a group of small blocks is at the end of a growing pack, not synced
    "packs.synced",     // synced; a new pack is not listed yet
    "packs.grown",      // served, the writers were not told
    "packs.noted",      // a growing pack's length is in its list entry
    "packs.indexed",    // a pack's blocks are in the index, it is not listed
    "packs.listed",     // it is served, loose copies are still there
    "packs.loose_gone", // they are gone, which is not noted
    "packs.kept",       // what must stay of a pack is loose, the pack is still listed
    "packs.unlisted",   // a dropped pack is not served, its blocks are in the index
    // storage/records
    "records.commit.before",    // a group is checked, nothing written
    "records.commit.journaled", // it is durable in the journal, not yet in the records
    "records.commit.after",     // it is in both
    // storage/pieces
    "piece.written", // the file is complete and synced, under its working name
    "piece.named",   // under its own name, the folder not yet synced
    // actors/content
    "content.before_commit", // blocks are durable, no record yet
    "content.after_commit",  // the record is, nobody was told
    "offload.before_drop",   // committed as not local, blocks still here
    "offload.after_drop",    // blocks are gone, piece files maybe not
    "remove.before_drop",    // committed as removed, blocks still here
    "restore.before_commit", // blocks are back, not yet committed as local
    "pin.before_claim",      // a pin is made, and not in its owner's account
    "pin.before_unclaim",    // a pin is removed, and still in its owner's account
    // actors/credentials, actors/users
    "credential.created",       // a token, key, session or link is committed, its secret was not sent
    "credential.revoked",       // its removal is committed, the caller was not told
    "credential.owner_removed", // the S3 keys and share links of a deleted owner are removed
    "user.created",             // a user is committed, its first key was not sent
    "user.registered",          // the same, and the invitation is used
    "user.changed",             // a change of a user is committed, the caller was not told
    "user.marked",              // a user is marked for deletion, the caller was not told
    "user.service_cleared",     // one service has removed its data of a deleted owner
    "user.deleted",             // all data of a deleted owner is removed
    "account.invited",          // an invitation is committed, its code was not sent
    "account.numbered",         // serial numbers are committed, no client has seen them
    "account.profile_changed",  // a provider's profile is committed, the caller was not told
    "account.copy_added",       // a copy with a named provider is requested, the caller was not told
    // actors/accounts, actors/collections
    "user.deletion_step",     // a part of a deleted user's records is removed
    "user.before_unpinned",   // a user is marked as deleted, its unpinned blocks are still here
    "multipart.orphaned",     // a collection is removed, its multipart uploads are still here
    "multipart.rows_deleted", // an upload is gone, the blocks of its parts are still held
    // actors/collections
    "collection.edited",      // a group of changes is committed, and no caller has its answer
    "collection.pinned",      // the new root of a collection is pinned, and not in its record
    "collection.before_link", // a fetch has ended, and its content is not in the collection
    "versions.pruned",        // a part of the versions that are due is removed
    "object.before_commit",   // the blocks of an object are durable, without a content or an entry
    "multipart.begun",        // a multipart upload is durable, and the caller does not have its id
    "multipart.part_added",   // a part is durable, and the blocks of the part that it replaces are still held
    // actors/ipfs
    "fetch.checkpoint",    // a part of the DAG is durable
    "fetch.stored",        // all of it is, but it is no pin or content yet
    "fetch.kept",          // it is one, but the fetch has not been recorded as done
    "fetch.queued",        // a fetch is committed, its caller has no answer
    "pin.fetches_removed", // the fetches of a CID are cancelled, its pin is still there
    "pins.owner_step",     // a part of a deleted owner's fetches, pin objects and pins is removed
    "peering.stored",      // a change of the peering list is stored, and not in effect
    "name.stored",         // an IPNS record is committed, and not announced
    "name.key_written",    // the file of an IPNS key is durable, no record names it
    "name.key_unlisted",   // the record of a key is removed, its file is still there
    // actors/cluster
    "cluster.pinned",            // a pin is committed, the caller was not told
    "cluster.unpinned",          // its removal is
    "cluster.reallocated",       // a master has moved some of its objects
    "cluster.replica_fetched",   // a copy is durable, and not recorded
    "cluster.replica_releasing", // it is committed as releasing, its bytes are still here
    "cluster.replica_deleted",   // they are gone, its record is not
    "cluster.invited",           // an invitation is committed, its token was not sent
    "cluster.draining",          // the start or the end of a drain is committed
    "cluster.member_removed",    // a member is removed, its replica records are not
    "cluster.key_claimed",       // an idempotency key is claimed, its request has not run
    "cluster.registered",        // a member's contents or pieces are committed as replicated objects
    "cluster.unregistered",      // the leader has committed the end of their replication
    "cluster.blocks_released",   // a member has released the blocks of a content whose pieces are replicated
    "cluster.index_copied",      // the block index of another member's piece is durable
    // actors/buckets
    "bucket.assigned", // contents were put in a bucket
    "bucket.ready",    // a bucket was found ready, nothing packed
    "bucket.complete", // its pieces and placements are committed
    // actors/pieces
    "piece.before_record", // the piece's file and index are durable, no record yet
    "piece.after_record",  // the record is
    "piece.shelved",       // it is a pack of the block store, its contents still hold their blocks
    "piece.unshelved",     // it is no pack any more, its file is still there
    // actors/deals
    "deal.intended",     // committed, nothing has left the process
    "deal.signed",       // signed, not sent
    "deal.sent",         // handed to the carrier
    "deal.answered",     // the provider answered, nothing committed
    "deal.committed",    // the answer is committed
    "message.intended",  // a chain message is committed, not pushed
    "message.pushed",    // pushed, not committed as sent
    "tracker.published", // a deal id is committed
    "tracker.active",    // a deal is committed as active
    "tracker.ended",     // a deal is committed as failed, slashed or expired
    // actors/providers
    "provider.country_set",  // a provider's country is committed, the caller was not told
    "provider.approved",     // the same of the approval of a piece's padding
    "provider.server_added", // a retrieval server is committed, its token was not sent
    "provider.server_seen",  // its heartbeat is committed, the caller was not told
    // actors/checks
    "check.recorded",     // the checks of a piece are committed, the caller was not told
    "transfer.counted",   // the bytes that providers have downloaded are committed
    "transfer.abandoned", // a deal is committed as stalled, its token is revoked only in memory
    // actors/ffs
    "ffs.enqueued",   // a job is committed, nobody was told
    "ffs.begun",      // it is in progress, its actor not yet started
    "ffs.hot_done",   // the hot layer has it, which is not noted
    "ffs.terms_open", // its content asks for deals
    "ffs.cold_done",  // its deals are active, which is not noted
    "ffs.let_go",     // what it does not want any more is gone, it has not ended
    "ffs.ended",      // its end is committed
    "ffs.cancelled",  // its cancellation is, its actor still runs
    "ffs.brought",    // blocks came out of a hot layer outside, their job does not know
    "ffs.taken_over", // some CIDs of an instance are another scheduler's, not yet in its memory
    // actors/ffs_settings
    "instance.addressed",      // the address of a new instance is committed, the instance is not
    "instance.closed",         // an instance is marked as deleted, its data is not erased
    "instance.before_default", // a further address is committed, and is not the default yet
    // actors/datasets
    "dataset.planned",   // plans are durable, their generations are not committed
    "dataset.generated", // a CAR and its manifest are durable, and not committed
    "dataset.indexed",   // the same of the index
    "dataset.committed", // one of these steps is committed
    "dataset.removing",  // the file lists are deleted, the records are not
    // actors/replication
    "publication.step",      // a CAR is exported, an index pinned or a key made, which is not recorded
    "replication.inspected", // a CAR file is read, and not recorded
    "replication.passed",    // a part of a replication's deal terms or of its removal is committed
    "auction.intended",      // a job is committed without an id, nothing has left the process
    "auction.submitted",     // the auctioneer has answered, which is not committed
    "metrics.read",          // a source of metrics is read, and not recorded
    "client.read",           // the deals of a tracked client are read, and not recorded
    "client.tracked",        // a tracked client is committed, its deals are not read
    "client.untracked",      // its removal is committed, the caller was not told
    "proposal.key_imported", // the key of a single deal is in the keystore, the deal is not committed
    "proposal.committed",    // a single deal is committed, the caller was not told
    // actors/recovery/rebuild, node/runtime/recovery
    "recover.part_applied", // a part of the catalog is in the records of the work folder
    "recover.keys_written", // the data folder has the keys, and not the records
    "recover.installed",    // it has both, and the work folder is still there
    // actors/queue
    "job.started",  // a run is committed, its work has not begun
    "job.finished", // its work is done, its end is not committed
};

inline constexpr std::size_t crash_index(std::string_view name) {
  for (std::size_t i = 0; i < std::size(crash_names); ++i)
    if (crash_names[i] == name)
      return i;
  return std::size(crash_names);
}

extern std::atomic<bool> crash_armed;
void crash_hit(std::size_t index);
void unknown_crash_point(); // never defined: reaching it stops the compilation

} // namespace detail

/// A name out of the table, checked when it is compiled.
class crash_name {
public:
  consteval crash_name(const char* name) : index_{detail::crash_index(name)} {
    if (index_ == std::size(detail::crash_names))
      detail::unknown_crash_point();
  }
  std::size_t index() const { return index_; }

private:
  std::size_t index_;
};

inline void crash_point(crash_name name) {
  if (detail::crash_armed.load(std::memory_order_relaxed))
    detail::crash_hit(name.index());
}

inline std::span<const std::string_view> crash_point_names() {
  return detail::crash_names;
}

/// Exit status of a process that died at a crash point.
inline constexpr int crash_exit_status = 137;

/// Reads the two variables again. They are read at start; only a test that
/// has forked needs this.
void arm_crash_points();

} // namespace weir
