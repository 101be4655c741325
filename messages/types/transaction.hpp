#pragma once
// A shared transaction: mutations of records, the preconditions that must
// hold, and the events that it means, written in one atomic batch under one
// revision. In a cluster the same value is an entry of the Raft log.
#include "messages/types/bytes.hpp"
#include "messages/types/event.hpp"
#include "messages/types/ids.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace weir {

/// The shared tables. The number is part of the data format: append only.
enum class table_id : std::uint8_t {
  contents = 1,
  buckets = 2,
  pieces = 3,
  placements = 4,
  deals = 5,
  providers = 6,
  selections = 7,
  wallets = 8,
  chain_messages = 9,
  tokens = 10,
  idempotency = 11,
  piece_contents = 12,  ///< index: (piece, content, part) → empty
  piece_deals = 13,     ///< index: (piece, deal uuid) → empty
  bucket_contents = 14, ///< index: (bucket, content) → empty
  cid_contents = 15,    ///< index: (cid, content) → empty
  ffs_instances = 16,
  ffs_cids = 17,
  ffs_jobs = 18,
  ffs_logs = 19,
  ffs_retrievals = 20,
  content_selections = 21,
  ffs_cid_jobs = 22,  ///< index: (instance, cid, job) → empty
  ffs_open_jobs = 23, ///< index: (scheduler, job, instance) → empty, of jobs that are not final
  ffs_due = 24,       ///< index: (scheduler, epoch, instance, cid) → empty, of renewals and repairs
  ffs_webhooks = 25,
  ffs_defaults = 26,
  content_order = 27, ///< index: (order, place in it, owner, content) → empty
  public_roots = 28,
  fetches = 29,
  service_pins = 34,
  replaced_contents = 35,
  ipns_keys = 32,
  ipns_records = 33,
  users = 56,
  user_keys = 57,
  invitations = 58,
  quota_shares = 59,
  serial_numbers = 60,
  numbered_objects = 61,
  provider_profiles = 70,
  collections = 62,
  collection_names = 63,
  collection_entries = 64,
  content_entries = 65, ///< index: (content, collection, path) → empty
  s3_keys = 66,
  datasets = 48,
  dataset_names = 49,
  generations = 50,
  dataset_contents = 51,
  skipped_paths = 52,
  transfer_claims = 85,
  cluster_members = 36,
  cluster_leader = 37,
  cluster_identity = 38,
  cluster_invitations = 39,
  cluster_keys = 80,
  cluster_state = 81,
  cluster_payments = 82,
  preparation_leases = 83,
  replicated_objects = 40,
  replicas = 41,
  member_health = 42,
  pin_expiries = 43,
  share_links = 67,
  queue_jobs = 68,
  queue_runs = 69,
  pending_entries = 71,
  preferred_providers = 72,
  retrieval_servers = 73,
  replications = 53,
  replication_cars = 54,
  provider_usage = 55,
  provider_metrics = 90,
  metric_sources = 91,
  feed_entries = 92,
  tracked_clients = 93,
  tracked_deals = 94,
  auction_jobs = 95,
  dataset_publications = 96,
  exported_cars = 97,
  pin_claims = 110,
  usage = 111, ///< derived by each record store, and never part of a transaction
  dataset_options = 120,
  user_budgets = 125,
  deal_charges = 126,
  replication_limits = 127,
  archive_settings = 130,
  retired_seeds = 131,
  catalog_state = 132,
  warm_accounts = 140,
  warm_sets = 141,
  rent_budgets = 142,
  collection_policies = 150,
  collection_documents = 151,
  entry_versions = 152,
  content_versions = 153,
  version_totals = 154,
  piece_risks = 170,
  source_failures = 171,
  catalog_checks = 180,
  fee_charges = 185,
  content_groups = 190,
  group_edits = 191,   ///< group → empty; written with each change of a single member, for its revision
  group_members = 192, ///< index: (group, content) → empty
  group_index = 193,   ///< index: (kind, owner or bucket or piece, group) → empty
  sync_runs = 195,
  replica_batches = 210,
  batched_contents = 211,
  set_proofs = 219,
  passed_checks = 220,
  held_deletions = 226,
  held_deletion_contents = 227,
  piece_lists = 236,
  run_marks = 245,
  cluster_policies = 246,
  collection_grants = 250,
  vaults = 253,
  vault_pieces = 254,
};

/// Puts `value`, or deletes when there is none.
struct mutation {
  table_id table{};
  std::string key;
  std::optional<std::string> value;
  bool fresh = false; ///< nobody can have written the key before: it is not looked up. The journal does not say it

  friend bool operator==(const mutation& a, const mutation& b) {
    return a.table == b.table && a.key == b.key && a.value == b.value;
  }
};

/// What must hold when the transaction is applied; errc::conflict otherwise.
struct precondition {
  enum class rule : std::uint8_t {
    absent,    ///< no such record
    present,   ///< some record
    unchanged, ///< the record was last written by revision `at`
  };
  table_id table{};
  std::string key;
  rule must = rule::present;
  revision at;

  friend bool operator==(const precondition&, const precondition&) = default;
};

struct transaction {
  std::vector<precondition> preconditions;
  std::vector<mutation> mutations;
  std::vector<event> events;
};

/// A transaction as the journal has it.
struct committed {
  revision rev;
  unix_ms time;
  std::vector<mutation> mutations;
  std::vector<event> events;
};

/// Shared by everyone who is told of it.
using committed_ptr = std::shared_ptr<const committed>;

} // namespace weir
