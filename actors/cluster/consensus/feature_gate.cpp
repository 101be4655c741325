// Pins the formats of the previous feature level. A change of a format does not change the pins.
#include "actors/cluster/consensus/feature_gate.hpp"

#include "actors/datasets/preparation_leases.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/model/accounts/tables.hpp"
#include "actors/model/budgets/tables.hpp"
#include "actors/model/catalog/catalog_check.hpp"
#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/credentials/tables.hpp"
#include "actors/model/datasets/piece_lists.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "actors/model/policy/tables.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/tables.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/verdict/piece_risks.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/records/copy_evidence.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/usage.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/version_tables.hpp"
#include "storage/replication/older_version.hpp"

namespace weir::cluster {

namespace {

static_assert(previous_feature_level == 9, "pin the formats of the previous release in this file");

constexpr auto last_event = event_kind::vault_piece;
static_assert(static_cast<int>(last_event) == 158, "append new events to the enumeration");

/// The last enumerator of each enumeration in records.
constexpr std::tuple last_enumerators{
    errc::no_quorum,      content_state::removed,   content_use::stage,          bucket_state::complete,
    bucket_ready::closed, piece_state::retired,     deal_state::expired,         message_state::failed,
    ffs::job_state::done, ffs::job_cause::move,     ffs::job_step::finish,       dataset_state::removed,
    fetch_state::failed,  replica_state::releasing, replication_state::removed,  encryption_choice::off,
    storage_choice::warm, deal_kind::warm,          versioning_state::suspended, lock_mode::compliance,
    risk_cause::unread};

/// Clears the new fields that a cluster can work without until its level rises, as in
/// `if constexpr (std::same_as<R, deal>) record.field = {};`. Say for each what happens without it. A record with any
/// other new field is refused.
template <class R>
void drop_new_fields([[maybe_unused]] R& record) {
  // Without these, a check counts from its start, and neither a failure elsewhere nor a pending termination voids it.
  if constexpr (std::same_as<R, deal>) {
    record.check_ended_at = record.missing_since = no_epoch;
    record.failures_before_check = 0;
  } else if constexpr (std::same_as<R, records::passed_check>) {
    record.ended_at = no_epoch;
    record.failures_before = 0;
  } else if constexpr (std::same_as<R, provider>) {
    record.failures = 0;
    record.is_failing = false;
  } else if constexpr (std::same_as<R, archive_settings>) { // without these, a vault makes nothing safe
    record.needs_vault = false;
  } else if constexpr (std::same_as<R, sync_run>) {
    record.outcome.lacked_room = false;
  } else if constexpr (std::same_as<R, vaults::stored_piece>) {
    record.is_named = false;
  } else if constexpr (std::same_as<R, vaults::vault>) {
    record.through = {};
    record.failed = {};
    record.lost_files.clear();
    record.carried.clear();
  }
}

template <class E>
bool is_known_enumerator(E value) {
  auto allows = [value]<class Last>(Last last) {
    if constexpr (std::same_as<E, Last>)
      return value <= last;
    else
      return true;
  };
  return std::apply([&](auto... last) { return (allows(last) && ...); }, last_enumerators);
}

/// Visits the fields that a record has in `version`.
struct enumerator_check {
  std::uint32_t version = 1;
  bool all_known = true;

  template <class T>
  void operator()(const char* name, const T& field, std::uint32_t since = 1) {
    if (since > version)
      return;
    if constexpr (std::is_enum_v<T>) {
      all_known = all_known && is_known_enumerator(field);
    } else if constexpr (records::detail::is_list<T>) {
      for (const auto& element : field)
        (*this)(name, element);
    } else if constexpr (requires { T::fields(field, *this); }) {
      T::fields(field, *this);
    }
  }
};

/// Returns false if the pinned version cannot hold the record.
template <class R, std::uint32_t Pinned>
bool rewrite_as_pinned(std::string& value) {
  static_assert(Pinned <= R::version);
  // A member row has no version of its own; the record of its group is checked instead.
  if constexpr (std::same_as<R, content>)
    if (!records::group_of_row(value).empty())
      return true;
  auto record = records::decode<R>(value);
  if (!record)
    return false;
  if constexpr (R::version > Pinned) {
    drop_new_fields(*record);
    auto older = records::encode_as_version_without_loss(*record, Pinned);
    if (!older)
      return false;
    value = *std::move(older);
  }
  enumerator_check check{Pinned};
  R::fields(std::as_const(*record), check);
  return check.all_known;
}

struct table_format {
  table_id table;
  bool (*rewrite)(std::string& value);
};

template <class R, std::uint32_t Version>
constexpr table_format pinned{records::table_of<R>::id, rewrite_as_pinned<R, Version>};

/// Every record of the previous level, with its version there.
constexpr std::array pinned_records{pinned<access_token, 3>,
                                    pinned<archive_settings, 5>,
                                    pinned<auction_job, 1>,
                                    pinned<batched_content, 1>,
                                    pinned<bucket, bucket::previous_level_version>,
                                    pinned<catalog_check, 5>,
                                    pinned<catalog_state, 2>,
                                    pinned<chain_message, 1>,
                                    pinned<cluster_identity, 1>,
                                    pinned<collection, 3>,
                                    pinned<collection_document, 1>,
                                    pinned<collection_entry, 1>,
                                    pinned<collection_grant, 1>,
                                    pinned<collection_name, 1>,
                                    pinned<collection_policy, 3>,
                                    pinned<content, content::previous_level_version>,
                                    pinned<content_selection, 2>,
                                    pinned<dag_fetch, 3>,
                                    pinned<dataset, 2>,
                                    pinned<dataset_content, 1>,
                                    pinned<dataset_name, 1>,
                                    pinned<dataset_options, 3>,
                                    pinned<dataset_publication, 2>,
                                    pinned<deal, deal::previous_level_version>,
                                    pinned<entry_version, 1>,
                                    pinned<exported_car, 1>,
                                    pinned<feed_entry, 1>,
                                    pinned<generation, 1>,
                                    pinned<held_deletion, 1>,
                                    pinned<held_deletion_content, 1>,
                                    pinned<idempotent_answer, 1>,
                                    pinned<ipns_key, 1>,
                                    pinned<ipns_record, 1>,
                                    pinned<leader, 1>,
                                    pinned<member, 1>,
                                    pinned<member_health, 1>,
                                    pinned<member_invitation, 2>,
                                    pinned<metric_source, 1>,
                                    pinned<payment_pause, 1>,
                                    pinned<pending_entry, 1>,
                                    pinned<piece, 7>,
                                    pinned<piece_risk, 1>,
                                    pinned<pin_expiry, 1>,
                                    pinned<placement, 1>,
                                    pinned<policy_record, 1>,
                                    pinned<provider, provider::previous_level_version>,
                                    pinned<provider_metrics, 1>,
                                    pinned<provider_usage, 1>,
                                    pinned<public_root, 1>,
                                    pinned<replaced_content, 1>,
                                    pinned<replica, 1>,
                                    pinned<replica_batch, 1>,
                                    pinned<replicated_object, 1>,
                                    pinned<replication, 3>,
                                    pinned<replication_car, 1>,
                                    pinned<replication_limits, 1>,
                                    pinned<retired_seed, 1>,
                                    pinned<run_marks, 2>,
                                    pinned<s3_key, 5>,
                                    pinned<selection, 1>,
                                    pinned<service_pin, 1>,
                                    pinned<share_link, 2>,
                                    pinned<shared_key, 1>,
                                    pinned<skipped_path, 1>,
                                    pinned<sync_run, 3>,
                                    pinned<tracked_client, 1>,
                                    pinned<tracked_deal, 1>,
                                    pinned<transfer_claim, 1>,
                                    pinned<version_totals, 1>,
                                    pinned<wallet_address, 2>,
                                    pinned<accounts::invitation, 2>,
                                    pinned<accounts::numbered_object, 1>,
                                    pinned<accounts::preferred_provider, 1>,
                                    pinned<accounts::provider_profile, 1>,
                                    pinned<accounts::quota_share, 1>,
                                    pinned<accounts::retrieval_server, 1>,
                                    pinned<accounts::serial_number, 1>,
                                    pinned<accounts::user, 3>,
                                    pinned<accounts::user_key, 1>,
                                    pinned<budgets::deal_charge, 1>,
                                    pinned<budgets::user_budget, 1>,
                                    pinned<datasets::piece_list, 1>,
                                    pinned<datasets::preparation_lease, 1>,
                                    pinned<datasets::source_failure, 1>,
                                    pinned<ffs::cid_entry, 5>,
                                    pinned<ffs::instance, 5>,
                                    pinned<ffs::job, 5>,
                                    pinned<ffs::log_line, 1>,
                                    pinned<ffs::node_defaults, 5>,
                                    pinned<ffs::retrieval, 1>,
                                    pinned<ffs::webhook, 2>,
                                    pinned<queue::queue_job, 6>,
                                    pinned<queue::queue_run, 2>,
                                    pinned<records::content_group, 6>,
                                    pinned<records::passed_check, 1>,
                                    pinned<records::pin_claim, 1>,
                                    pinned<records::set_proof, 1>,
                                    pinned<vaults::stored_piece, 1>,
                                    pinned<vaults::vault, 1>,
                                    pinned<warm::account_record, 3>,
                                    pinned<warm::fee_charge, 1>,
                                    pinned<warm::rent_budget, 1>,
                                    pinned<warm::set_record, 3>};

/// The other tables of that level: those without records, and cluster-state, which consensus itself writes.
constexpr std::array unversioned_tables{table_id::piece_contents,   table_id::piece_deals,   table_id::bucket_contents,
                                        table_id::cid_contents,     table_id::ffs_cid_jobs,  table_id::ffs_open_jobs,
                                        table_id::ffs_due,          table_id::content_order, table_id::content_entries,
                                        table_id::content_versions, table_id::group_members, table_id::group_index,
                                        table_id::group_edits,      table_id::usage,         table_id::cluster_state};

const table_format* find_format(table_id table) {
  const auto* found = std::ranges::find(pinned_records, table, &table_format::table);
  return found == pinned_records.end() ? nullptr : found;
}

bool is_new_table(table_id table) {
  return find_format(table) == nullptr && std::ranges::count(unversioned_tables, table) == 0;
}

error needs_upgrade(const std::string& what) {
  return fail(errc::no_quorum,
              "This write needs a feature that some members of the cluster lack. Upgrade all members, or remove those "
              "that are gone. Nothing was written.",
              what);
}

} // namespace

result<std::uint64_t> feature_level_in(const records::reader& state) {
  WEIR_TRY(const auto stored, state.find<cluster_level>(cluster_level::key));
  return std::max(stored ? stored->value.level : 0, previous_feature_level);
}

status restrict_to_level(transaction& t, std::uint64_t level) {
  records::drop_index_rows(t.mutations); // every member derives them
  if (level >= supported_feature_level || (t.mutations.empty() && t.events.empty()))
    return {};
  for (auto& m : t.mutations) {
    const auto* format = find_format(m.table);
    if (m.value && (format != nullptr ? !format->rewrite(*m.value) : is_new_table(m.table)))
      return needs_upgrade(std::string{records::table_name(m.table)});
  }
  std::erase_if(t.mutations, [](const mutation& m) { return is_new_table(m.table); });
  std::erase_if(t.events, [](const event& e) { return e.kind > last_event; });
  if (t.mutations.empty() && t.events.empty()) // a transaction cannot be empty, and this record never exists
    t.mutations.push_back({table_id::cluster_state, "none", std::nullopt});
  return {};
}

} // namespace weir::cluster
