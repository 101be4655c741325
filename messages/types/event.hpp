#pragma once
// Events: what a shared transaction means, in words that anyone can watch.
// The name is `thing.happened`; one table (event.cpp) lists them all.
#include "messages/types/ids.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir {

enum class event_kind : std::uint16_t {
  content_stored,
  content_assigned,
  content_packed,
  content_proposed,
  content_published,
  content_active,
  content_degraded,
  content_failed,
  content_problem,
  content_offloaded,
  content_restored,
  content_removed,
  content_requeued,
  bucket_created,
  bucket_filled,
  bucket_ready,
  bucket_complete,
  bucket_problem,
  bucket_collected,
  piece_built,
  piece_placed,
  piece_degraded,
  piece_problem,
  piece_offloaded,
  piece_restored,
  piece_retired,
  deal_intended,
  deal_proposed,
  deal_rejected,
  deal_published,
  deal_activated,
  deal_active,
  deal_failed,
  deal_slashed,
  deal_expired,
  deal_reverted,
  deal_renewed,
  provider_seen,
  provider_changed,
  provider_lost,
  provider_selected,
  wallet_created,
  wallet_low,
  message_intended,
  message_sent,
  message_landed,
  message_failed,
  chain_lost,
  chain_back,
  chain_reorg,
  retrieval_done,
  retrieval_failed,
  store_damaged,
  store_repaired,
  token_created,
  token_revoked,
  node_started,
  node_stopped,
  content_changed,
  instance_created,
  instance_changed,
  instance_deleted,
  config_pushed,
  config_removed,
  job_queued,
  job_started,
  job_progress,
  job_done,
  job_failed,
  job_cancelled,
  content_wanted,
  retrieval_changed,
  webhook_changed,
  job_stuck,
  piece_approved,
  content_lost,
  deal_checked,
  deal_unhealthy,
  deal_unresolved,
  message_replaced,
  collection_created,
  collection_changed,
  collection_removed,
  entry_stored,
  entry_removed,
  s3_key_created,
  s3_key_revoked,
  user_created,
  user_changed,
  user_deleted,
  invitation_created,
  invitation_revoked,
  public_added,
  public_removed,
  fetch_queued,
  fetch_started,
  fetch_progress,
  fetch_done,
  fetch_failed,
  fetch_removed,
  service_pin_added,
  service_pin_removed,
  name_published,
  name_removed,
  name_key_created,
  name_key_removed,
  dataset_created,
  dataset_changed,
  dataset_progress,
  dataset_completed,
  dataset_failed,
  dataset_removed,
  member_joined,
  member_changed,
  member_removed,
  member_invited,
  leader_elected,
  payments_paused,
  payments_resumed,
  allocation_changed,
  allocation_removed,
  replica_stored,
  replica_failed,
  replica_released,
  member_seen,
  member_silent,
  member_failed,
  queue_changed,
  queue_started,
  queue_done,
  queue_failed,
  queue_cancelled,
  share_created,
  share_revoked,
  dataset_published,
  replication_created,
  replication_changed,
  replication_progress,
  replication_removed,
  metrics_updated,
  client_tracked,
  client_changed,
  member_diverged,
  archive_changed,
  catalog_written,
  catalog_problem,
  node_recovered,
  warm_account_changed,
  warm_problem,
  warm_set_changed,
  invariant_violated,
  risk_raised,
  risk_cleared,
  deletion_released,
  grant_changed,
  grant_revoked,
  vault_changed,
  vault_removed,
  vault_piece,
};

struct event_info {
  event_kind kind;
  std::string_view name; ///< "content.stored"
  std::string_view meaning;
};

std::span<const event_info> event_catalogue();
std::string_view to_string(event_kind kind);
std::optional<event_kind> event_kind_from_name(std::string_view name);

/// `subject` is the key of the thing: content id, bucket uuid, piece CID, deal
/// uuid, provider address… `owner` is empty for what belongs to the node.
/// `fields` are small facts for people and programs, never secrets.
struct event {
  event_kind kind = event_kind::node_started;
  std::string subject;
  owner_id owner;
  std::vector<std::pair<std::string, std::string>> fields;

  friend bool operator==(const event&, const event&) = default;
};

} // namespace weir
