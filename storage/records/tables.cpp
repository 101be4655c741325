#include "storage/records/tables.hpp"

#include "storage/records/content_order.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>

namespace weir::records {

namespace {

/// Of a number whose largest comes first.
std::string falling(std::uint64_t number) {
  std::string out;
  detail::put_big_endian(out, ~number);
  return to_hex(as_bytes(out));
}

/// Keys are short: names that begin alike for so long are in no order.
std::string alphabetical(std::string_view name) {
  constexpr std::size_t compared = 200;
  std::string out{name.substr(0, compared)};
  std::ranges::transform(out, out.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return out;
}

std::string usage_place(const content& c) {
  return c.state == content_state::removed ? std::string{}
                                           : std::string{as_text(c.cid.data())} + encode_key(c.dag_size);
}

std::pair<table_id, std::string> place_in(std::string order, std::string place, const content& c) {
  return {content_order::id, encode_key(content_order::key_type{std::move(order), std::move(place), c.owner, c.id})};
}

constexpr auto table_names = std::to_array<std::pair<table_id, std::string_view>>({
    {table_id::contents, "contents"},
    {table_id::buckets, "buckets"},
    {table_id::pieces, "pieces"},
    {table_id::placements, "placements"},
    {table_id::deals, "deals"},
    {table_id::providers, "providers"},
    {table_id::selections, "selections"},
    {table_id::wallets, "wallets"},
    {table_id::chain_messages, "chain-messages"},
    {table_id::tokens, "tokens"},
    {table_id::idempotency, "idempotency"},
    {table_id::piece_contents, "piece-contents"},
    {table_id::piece_deals, "piece-deals"},
    {table_id::bucket_contents, "bucket-contents"},
    {table_id::cid_contents, "cid-contents"},
    {table_id::ipns_keys, "ipns-keys"},
    {table_id::ipns_records, "ipns-records"},
    {table_id::ffs_instances, "ffs-instances"},
    {table_id::ffs_cids, "ffs-cids"},
    {table_id::ffs_jobs, "ffs-jobs"},
    {table_id::ffs_logs, "ffs-logs"},
    {table_id::ffs_retrievals, "ffs-retrievals"},
    {table_id::content_selections, "content-selections"},
    {table_id::ffs_cid_jobs, "ffs-cid-jobs"},
    {table_id::ffs_open_jobs, "ffs-open-jobs"},
    {table_id::ffs_due, "ffs-due"},
    {table_id::ffs_webhooks, "ffs-webhooks"},
    {table_id::ffs_defaults, "ffs-defaults"},
    {table_id::users, "users"},
    {table_id::user_keys, "user-keys"},
    {table_id::invitations, "invitations"},
    {table_id::quota_shares, "quota-shares"},
    {table_id::pin_claims, "pin-claims"},
    {table_id::serial_numbers, "serial-numbers"},
    {table_id::numbered_objects, "numbered-objects"},
    {table_id::provider_profiles, "provider-profiles"},
    {table_id::content_order, "content-order"},
    {table_id::collections, "collections"},
    {table_id::collection_names, "collection-names"},
    {table_id::collection_entries, "collection-entries"},
    {table_id::content_entries, "content-entries"},
    {table_id::s3_keys, "s3-keys"},
    {table_id::collection_policies, "collection-policies"},
    {table_id::collection_documents, "collection-documents"},
    {table_id::collection_grants, "collection-grants"},
    {table_id::vaults, "vaults"},
    {table_id::vault_pieces, "vault-pieces"},
    {table_id::entry_versions, "entry-versions"},
    {table_id::content_versions, "content-versions"},
    {table_id::version_totals, "version-totals"},
    {table_id::piece_risks, "piece-risks"},
    {table_id::source_failures, "source-failures"},
    {table_id::service_pins, "service-pins"},
    {table_id::replaced_contents, "replaced-contents"},
    {table_id::public_roots, "public-roots"},
    {table_id::fetches, "fetches"},
    {table_id::datasets, "datasets"},
    {table_id::dataset_names, "dataset-names"},
    {table_id::generations, "generations"},
    {table_id::dataset_contents, "dataset-contents"},
    {table_id::skipped_paths, "skipped-paths"},
    {table_id::transfer_claims, "transfer-claims"},
    {table_id::cluster_members, "cluster-members"},
    {table_id::cluster_leader, "cluster-leader"},
    {table_id::cluster_identity, "cluster-identity"},
    {table_id::cluster_invitations, "cluster-invitations"},
    {table_id::cluster_keys, "cluster-keys"},
    {table_id::cluster_state, "cluster-state"},
    {table_id::cluster_payments, "cluster-payments"},
    {table_id::cluster_policies, "cluster-policies"},
    {table_id::preparation_leases, "preparation-leases"},
    {table_id::replicated_objects, "replicated-objects"},
    {table_id::replicas, "replicas"},
    {table_id::member_health, "member-health"},
    {table_id::pin_expiries, "pin-expiries"},
    {table_id::replica_batches, "replica-batches"},
    {table_id::batched_contents, "batched-contents"},
    {table_id::share_links, "share-links"},
    {table_id::queue_jobs, "queue-jobs"},
    {table_id::queue_runs, "queue-runs"},
    {table_id::pending_entries, "pending-entries"},
    {table_id::preferred_providers, "preferred-providers"},
    {table_id::retrieval_servers, "retrieval-servers"},
    {table_id::replications, "replications"},
    {table_id::replication_cars, "replication-cars"},
    {table_id::provider_usage, "provider-usage"},
    {table_id::provider_metrics, "provider-metrics"},
    {table_id::metric_sources, "metric-sources"},
    {table_id::feed_entries, "feed-entries"},
    {table_id::tracked_clients, "tracked-clients"},
    {table_id::tracked_deals, "tracked-deals"},
    {table_id::auction_jobs, "auction-jobs"},
    {table_id::dataset_publications, "dataset-publications"},
    {table_id::exported_cars, "exported-cars"},
    {table_id::dataset_options, "dataset-options"},
    {table_id::piece_lists, "piece-lists"},
    {table_id::user_budgets, "user-budgets"},
    {table_id::deal_charges, "deal-charges"},
    {table_id::replication_limits, "replication-limits"},
    {table_id::archive_settings, "archive-settings"},
    {table_id::retired_seeds, "retired-seeds"},
    {table_id::catalog_state, "catalog-state"},
    {table_id::catalog_checks, "catalog-checks"},
    {table_id::warm_accounts, "warm-accounts"},
    {table_id::warm_sets, "warm-sets"},
    {table_id::set_proofs, "set-proofs"},
    {table_id::passed_checks, "passed-checks"},
    {table_id::rent_budgets, "rent-budgets"},
    {table_id::fee_charges, "fee-charges"},
    {table_id::content_groups, "content-groups"},
    {table_id::group_edits, "group-edits"},
    {table_id::group_members, "group-members"},
    {table_id::group_index, "group-index"},
    {table_id::sync_runs, "sync-runs"},
    {table_id::run_marks, "run-marks"},
    {table_id::held_deletions, "held-deletions"},
    {table_id::held_deletion_contents, "held-deletion-contents"},
});

} // namespace

std::string_view table_name(table_id table) {
  static constexpr auto by_number = [] {
    std::array<std::string_view, 256> names{};
    for (const auto& [id, name] : table_names)
      names[static_cast<std::size_t>(id)] = name;
    return names;
  }();
  return by_number[static_cast<std::size_t>(table)];
}

std::string printable_key(std::string_view key) {
  bool plain = std::ranges::all_of(key, [](char c) { return c > ' ' && c < '\x7f'; });
  return plain ? std::string{key} : to_hex(as_bytes(key));
}

std::string describe(table_id table, std::string_view key) {
  return std::string{table == table_id::usage ? "usage" : table_name(table)} + "/" + printable_key(key);
}

index_keys index_of(const content& c) {
  index_keys keys{{cid_contents::id, encode_key(std::tie(c.cid, c.id))},
                  place_in("created", falling(static_cast<std::uint64_t>(c.created.value)), c),
                  place_in("size", falling(c.size), c),
                  place_in("name", alphabetical(c.name), c)};
  if (c.group.value.empty()) {
    keys.emplace_back(bucket_contents::id, encode_key(std::tie(c.bucket, c.id)));
    keys.push_back(place_in(content_order::of_owner(c.owner), usage_place(c), c));
  } else {
    keys.emplace_back(table_id::group_members, encode_key(std::tie(c.group, c.id)));
  }
  return keys;
}

index_keys index_of(const placement& p) {
  return {{piece_contents::id, encode_key(piece_contents::key_type{p.piece, p.content, p.part})}};
}

index_keys index_of(const deal& d) {
  return {{piece_deals::id, encode_key(piece_deals::key_type{d.piece, d.uuid})}};
}

index_keys index_of(const collection_entry& e) {
  return {{content_entries::id, encode_key(std::tie(e.content, e.collection, e.path))}};
}

index_keys index_of(const ffs::cid_entry& e) {
  if (e.due() == no_epoch)
    return {};
  auto due = static_cast<std::uint64_t>(e.due().value);
  return {{ffs_due::id, encode_key(ffs_due::key_type{e.scheduler, due, e.instance, e.cid})}};
}

index_keys index_of(const ffs::job& j) {
  index_keys keys;
  keys.reserve(2);
  keys.emplace_back(ffs_cid_jobs::id, encode_key(std::tie(j.instance, j.cid, j.id)));
  if (!ffs::is_final(j.state))
    keys.emplace_back(ffs_open_jobs::id, encode_key(std::tie(j.scheduler, j.id, j.instance)));
  return keys;
}

} // namespace weir::records
