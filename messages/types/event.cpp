#include "messages/types/event.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

namespace listed { // some errors have the same names

using enum event_kind;

constexpr std::array kinds{
    event_info{content_stored, "content.stored", "The content's blocks are durable on this node."},
    event_info{content_assigned, "content.assigned", "The content was put in a bucket."},
    event_info{content_packed, "content.packed", "The content was packed into a piece."},
    event_info{content_proposed, "content.proposed", "Providers accepted all required deals."},
    event_info{content_published, "content.published", "All required deals are on chain."},
    event_info{content_active, "content.active", "All required deals are active and final."},
    event_info{content_degraded, "content.degraded", "A copy was lost, or the number of copies was raised."},
    event_info{content_failed, "content.failed", "No provider took the content in 90 days of trying."},
    event_info{content_problem, "content.problem", "A problem that blocks the content appeared or was resolved."},
    event_info{content_offloaded, "content.offloaded", "The local copy was dropped."},
    event_info{content_restored, "content.restored", "The local copy was restored."},
    event_info{content_removed, "content.removed", "The owner removed the content."},
    event_info{content_requeued, "content.requeued", "The content is waiting for a bucket again."},
    event_info{bucket_created, "bucket.created", "A bucket was created."},
    event_info{bucket_filled, "bucket.filled", "The contents of a bucket changed."},
    event_info{bucket_ready, "bucket.ready", "A bucket closed and is waiting to be packed."},
    event_info{bucket_complete, "bucket.complete", "All contents of a bucket are in pieces."},
    event_info{bucket_problem, "bucket.problem", "A problem that blocks packing appeared or was resolved."},
    event_info{bucket_collected, "bucket.collected", "The record of an old bucket was removed."},
    event_info{piece_built, "piece.built", "A piece was written and its commP computed."},
    event_info{piece_placed, "piece.placed", "All required deals of a piece are active."},
    event_info{piece_degraded, "piece.degraded", "Deals of a piece have to be replaced."},
    event_info{piece_problem, "piece.problem", "A problem that blocks a piece's deals appeared or was resolved."},
    event_info{piece_offloaded, "piece.offloaded", "The local file of a piece was dropped."},
    event_info{piece_restored, "piece.restored", "A piece file was fetched from a provider."},
    event_info{piece_retired, "piece.retired", "No content needs the piece any longer."},
    event_info{deal_intended, "deal.intended", "A proposal is about to be sent."},
    event_info{deal_proposed, "deal.proposed", "A provider accepted a proposal."},
    event_info{deal_rejected, "deal.rejected", "A provider refused a proposal."},
    event_info{deal_published, "deal.published", "A deal is on chain."},
    event_info{deal_activated, "deal.activated", "A deal's sector started, but that is not yet final."},
    event_info{deal_active, "deal.active", "A deal is active and final."},
    event_info{deal_failed, "deal.failed", "A deal did not become active in time."},
    event_info{deal_slashed, "deal.slashed", "The chain ended a deal early."},
    event_info{deal_expired, "deal.expired", "A deal reached its end."},
    event_info{deal_reverted, "deal.reverted", "A chain reorganization moved a deal to an earlier state."},
    event_info{deal_renewed, "deal.renewed", "A deal near its end got a successor."},
    event_info{provider_seen, "provider.seen", "A provider was discovered."},
    event_info{provider_changed, "provider.changed", "The ask, the addresses or the ban of a provider changed."},
    event_info{provider_lost, "provider.lost", "A provider does not answer."},
    event_info{provider_selected, "provider.selected", "Providers were chosen for a piece."},
    event_info{wallet_created, "wallet.created", "An address was added to the node."},
    event_info{wallet_low, "wallet.low", "A wallet or its escrow is too low."},
    event_info{message_intended, "message.intended", "A chain message is about to be sent."},
    event_info{message_sent, "message.sent", "A chain message is in the pool."},
    event_info{message_landed, "message.landed", "A chain message was executed."},
    event_info{message_failed, "message.failed", "A chain message failed."},
    event_info{chain_lost, "chain.lost", "The chain node is unreachable, out of sync or on another chain."},
    event_info{chain_back, "chain.back", "The chain node is usable again."},
    event_info{chain_reorg, "chain.reorg", "The chain was reorganized."},
    event_info{retrieval_done, "retrieval.done", "A content was fetched from a provider and verified."},
    event_info{retrieval_failed, "retrieval.failed", "A retrieval from a provider failed."},
    event_info{store_damaged, "store.damaged", "Damaged bytes were found."},
    event_info{store_repaired, "store.repaired", "Damaged bytes were replaced."},
    event_info{token_created, "token.created", "An access token was created."},
    event_info{token_revoked, "token.revoked", "An access token was revoked."},
    event_info{node_started, "node.started", "The node started."},
    event_info{node_stopped, "node.stopped", "The node stopped cleanly."},
    event_info{content_changed, "content.changed", "The name or the number of copies changed."},
    event_info{instance_created, "instance.created", "An FFS instance was created."},
    event_info{instance_changed, "instance.changed", "Name, scheduler, quota or defaults of an instance changed."},
    event_info{instance_deleted, "instance.deleted", "An instance and its data were deleted."},
    event_info{config_pushed, "config.pushed", "A storage config was pushed for a CID."},
    event_info{config_removed, "config.removed", "An instance removed a CID."},
    event_info{job_queued, "job.queued", "A job was queued."},
    event_info{job_started, "job.started", "A job started."},
    event_info{job_progress, "job.progress", "A job or one of its deals advanced a step."},
    event_info{job_done, "job.done", "A job finished."},
    event_info{job_failed, "job.failed", "A job ended with an error."},
    event_info{job_cancelled, "job.cancelled", "A job was cancelled, on request or by a newer job."},
    event_info{content_wanted, "content.wanted", "The content's deal terms changed."},
    event_info{retrieval_changed, "retrieval.changed", "An unfreeze began or ended."},
    event_info{webhook_changed, "webhook.changed", "A webhook was created or removed, or its state changed."},
    event_info{job_stuck, "job.stuck", "A running job has made no progress for a day."},
    event_info{piece_approved, "piece.approved", "The operator approved the padding of a piece."},
    event_info{content_lost, "content.lost", "Neither this node nor a provider has a copy of a content."},
    event_info{deal_checked, "deal.checked", "The result of the checks of a deal changed."},
    event_info{deal_unhealthy, "deal.unhealthy",
               "A copy stays unretrievable or faulty, or shares its operator with another."},
    event_info{deal_unresolved, "deal.unresolved", "It is unknown whether a deal was published; it is not replaced."},
    event_info{message_replaced, "message.replaced", "A stuck chain message was signed again with a higher fee."},
    event_info{collection_created, "collection.created", "A collection was created."},
    event_info{collection_changed, "collection.changed",
               "A collection was renamed, described or committed, or a run began, ended or changed its marks."},
    event_info{collection_removed, "collection.removed", "A collection was removed."},
    event_info{entry_stored, "entry.stored", "A content was put at a path of a collection."},
    event_info{entry_removed, "entry.removed", "A path was removed from a collection."},
    event_info{s3_key_created, "s3key.created", "An S3 key was created."},
    event_info{s3_key_revoked, "s3key.revoked", "An S3 key was revoked."},
    event_info{user_created, "user.created", "A user was created."},
    event_info{user_changed, "user.changed", "A user's settings changed, or the user's deletion began."},
    event_info{user_deleted, "user.deleted", "A user and all of the user's data were deleted."},
    event_info{invitation_created, "invitation.created", "An invitation was created."},
    event_info{invitation_revoked, "invitation.revoked", "An invitation was revoked."},
    event_info{public_added, "public.added", "A content or a pin was made public."},
    event_info{public_removed, "public.removed", "A content or a pin is no longer public."},
    event_info{fetch_queued, "fetch.queued", "A DAG was put in the pin queue."},
    event_info{fetch_started, "fetch.started", "The fetch of a DAG started."},
    event_info{fetch_progress, "fetch.progress", "A fetch received more blocks. Sent at most once a second."},
    event_info{fetch_done, "fetch.done", "A fetched DAG became a pin or a content."},
    event_info{fetch_failed, "fetch.failed", "A fetch ended with an error."},
    event_info{fetch_removed, "fetch.removed", "A fetch was cancelled or forgotten."},
    event_info{service_pin_added, "pinning.added", "A pin was requested through the Pinning Service API."},
    event_info{service_pin_removed, "pinning.removed", "A pin of the Pinning Service API was deleted or replaced."},
    event_info{name_published, "name.published", "An IPNS record was signed, renewed or stored."},
    event_info{name_removed, "name.removed", "An IPNS record was removed or has expired."},
    event_info{name_key_created, "key.created", "An IPNS key was created."},
    event_info{name_key_removed, "key.removed", "An IPNS key was deleted."},
    event_info{dataset_created, "dataset.created", "A data set was created."},
    event_info{dataset_changed, "dataset.changed", "A preparation was paused, resumed or told to rescan."},
    event_info{dataset_progress, "dataset.progress", "CARs of a data set were planned, or one was generated."},
    event_info{dataset_completed, "dataset.completed", "All CARs of a data set and its index are written."},
    event_info{dataset_failed, "dataset.failed", "A preparation stopped with an error."},
    event_info{dataset_removed, "dataset.removed", "A data set was removed."},
    event_info{member_joined, "member.joined", "A node became a member of the cluster."},
    event_info{member_changed, "member.changed",
               "A member's description, settings or draining changed, or it raised the feature level."},
    event_info{member_removed, "member.removed", "A member was removed from the cluster."},
    event_info{member_invited, "member.invited", "An invitation to the cluster was created."},
    event_info{leader_elected, "leader.elected", "A member became the leader of the cluster."},
    event_info{payments_paused, "payments.paused",
               "The node or cluster was recovered or imported, and pays for nothing."},
    event_info{payments_resumed, "payments.resumed", "The operator allowed payments again."},
    event_info{allocation_changed, "allocation.changed",
               "A pin, content or piece got its members, or its terms, members or master changed."},
    event_info{allocation_removed, "allocation.removed",
               "The cluster no longer wants copies of a pin, content or piece."},
    event_info{replica_stored, "replica.stored", "A member has a verified copy."},
    event_info{replica_failed, "replica.failed", "A member could not fetch a copy, or lost it."},
    event_info{replica_released, "replica.released", "A member gave up its copy."},
    event_info{member_seen, "member.seen", "The leader noticed a new member, or one that had been silent."},
    event_info{member_silent, "member.silent", "The leader no longer hears a member."},
    event_info{member_failed, "member.failed", "A member was silent for longer than `--failure-grace`."},
    event_info{queue_changed, "queue.changed",
               "A job of the queue was created, changed, paused, removed or told to run."},
    event_info{queue_started, "queue.started", "A run of a job started."},
    event_info{queue_done, "queue.done", "A run of a job succeeded."},
    event_info{queue_failed, "queue.failed", "A run of a job failed."},
    event_info{queue_cancelled, "queue.cancelled", "A run of a job was cancelled."},
    event_info{share_created, "share.created", "A share link was created."},
    event_info{share_revoked, "share.revoked", "A share link was revoked."},
    event_info{dataset_published, "dataset.published",
               "The index of a data set was published, a CAR was exported, or either failed."},
    event_info{replication_created, "replication.created", "A replication was created."},
    event_info{replication_changed, "replication.changed", "A replication was updated, paused or resumed."},
    event_info{replication_progress, "replication.progress",
               "The deals, the state or the problem of a replication changed."},
    event_info{replication_removed, "replication.removed", "A replication was removed."},
    event_info{metrics_updated, "metrics.updated", "A source of provider metrics was read, or failed."},
    event_info{client_tracked, "client.tracked", "The tracking of a client address began or ended."},
    event_info{client_changed, "client.changed", "Deals of a tracked client changed, or could not be read."},
    event_info{member_diverged, "member.diverged", "A member's records differ from the cluster's."},
    event_info{archive_changed, "archive.changed",
               "A stored setting or the cluster's policy changed, or the seed was created, replaced or shown."},
    event_info{catalog_written, "catalog.written", "A piece was built that carries a part of the catalog."},
    event_info{catalog_problem, "catalog.problem",
               "The catalog cannot be stored or read back, or another node writes with this seed."},
    event_info{node_recovered, "node.recovered", "The records were rebuilt from the catalog and the chain."},
    event_info{warm_account_changed, "warm.changed",
               "The funds, the rent, the allowance or a budget of warm storage changed."},
    event_info{warm_problem, "warm.problem",
               "The funds of warm storage run out within 30 or 14 days, or a data set has pieces without a record."},
    event_info{warm_set_changed, "warm.set",
               "A data set of warm storage was created, proven, closed or terminated, or its pieces changed."},
    event_info{invariant_violated, "invariant.violated",
               "A transaction was refused, because it would have broken a rule that protects stored data."},
    event_info{risk_raised, "risk.raised",
               "A renewal is blocked or overdue, a read and its check failed, or the head or a warm proof is too old."},
    event_info{risk_cleared, "risk.cleared", "The cause of a `risk.raised` has ended."},
    event_info{deletion_released, "deletion.released",
               "Deletions in a collection no longer keep the copies of a piece at its providers."},
    event_info{grant_changed, "grant.changed", "A user was given access to a collection, or another kind of access."},
    event_info{grant_revoked, "grant.revoked", "A user's access to a collection has ended."},
    event_info{vault_changed, "vault.changed", "A vault was added, or its state has changed."},
    event_info{vault_removed, "vault.removed", "The node no longer uses a vault. Its files stay."},
    event_info{vault_piece, "vault.piece", "A vault has gained or lost a piece that the node relies on it for."},
};

} // namespace listed
using listed::kinds;

constexpr bool kinds_in_order() {
  for (std::size_t i = 0; i < kinds.size(); ++i)
    if (kinds[i].kind != static_cast<event_kind>(i))
      return false;
  return true;
}
static_assert(kinds_in_order(), "the kinds follow the order of the enumeration");
static_assert(kinds.back().kind == event_kind::vault_piece, "a kind without an entry");

} // namespace

std::span<const event_info> event_catalogue() {
  return kinds;
}

std::string_view to_string(event_kind kind) {
  return kinds.at(static_cast<std::size_t>(kind)).name;
}

std::optional<event_kind> event_kind_from_name(std::string_view name) {
  auto i = std::find_if(kinds.begin(), kinds.end(), [name](const auto& e) { return e.name == name; });
  if (i == kinds.end())
    return std::nullopt;
  return i->kind;
}

} // namespace weir
