// This file describes the formats of feature levels 1 to 8. It does not change when a format does.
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
#include "actors/model/verdict/piece_risks.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/support/service/access.hpp"
#include "storage/records/copy_evidence.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/usage.hpp"
#include "storage/records/version_tables.hpp"
#include "storage/replication/older_version.hpp"

namespace weir::cluster {

namespace {

/// The last table and event of a level.
struct level_limits {
  table_id table;
  event_kind event;
};

constexpr std::array limits_of_levels{level_limits{table_id::exported_cars, event_kind::client_changed},
                                      level_limits{table_id::version_totals, event_kind::warm_set_changed},
                                      level_limits{table_id::source_failures, event_kind::risk_cleared},
                                      level_limits{table_id::fee_charges, event_kind::risk_cleared},
                                      level_limits{table_id::batched_contents, event_kind::risk_cleared},
                                      level_limits{table_id::piece_lists, event_kind::deletion_released},
                                      level_limits{table_id::run_marks, event_kind::deletion_released},
                                      level_limits{table_id::cluster_policies, event_kind::deletion_released}};
static_assert(limits_of_levels.size() + 1 == supported_feature_level, "describe the previous level");
static_assert(static_cast<int>(limits_of_levels[0].event) == 141 && static_cast<int>(limits_of_levels[1].event) == 149
                  && static_cast<int>(limits_of_levels[2].event) == 152
                  && static_cast<int>(limits_of_levels[5].event) == 153,
              "append new events to the enumeration");

/// The last enumerator of each enumeration in records, at the highest of these levels.
constexpr std::tuple last_enumerators{
    errc::no_quorum,      content_state::removed,   content_use::stage,          bucket_state::complete,
    bucket_ready::closed, piece_state::retired,     deal_state::expired,         message_state::failed,
    ffs::job_state::done, ffs::job_cause::move,     ffs::job_step::finish,       dataset_state::removed,
    fetch_state::failed,  replica_state::releasing, replication_state::removed,  encryption_choice::off,
    storage_choice::warm, deal_kind::warm,          versioning_state::suspended, lock_mode::compliance,
    risk_cause::unread};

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

/// Clears the fields that a cluster can work without until it has that level.
template <class R>
void drop_fields_of_level_6([[maybe_unused]] R& record) {
  // Providers then download from the leader's public URL.
  if constexpr (std::same_as<R, replication>)
    record.own_url.clear();
  // Providers are then chosen without regard to their transports, and each failed deal counts.
  if constexpr (std::same_as<R, provider>) {
    record.lacks_http_retrieval = false;
    record.incident_at = no_epoch;
  }
  // The next name list then carries these names again.
  if constexpr (std::same_as<R, piece>)
    record.names.carried.clear();
  // A copy of the piece then reserves room for the gaps between its segments too.
  if constexpr (std::same_as<R, piece>)
    record.segment_bytes = 0;
  // The provider then downloads the whole piece, which an older member can serve and fetch back.
  if constexpr (std::same_as<R, deal>)
    record.short_transfer = 0;
  // Without its mount points, the next run keeps the files of an emptied folder.
  if constexpr (std::same_as<R, sync_run>) {
    record.mount_points.clear();
    record.has_all_mount_points = record.thinned = false;
  }
}

template <class R>
void drop_fields_of_level_7([[maybe_unused]] R& record) {
  // The next retrieval check then draws its ranges at random.
  if constexpr (std::same_as<R, deal>)
    record.failed_ranges.clear();
  // An older leader would choose a provider that is not approved for any copy.
  if constexpr (std::same_as<R, provider>) {
    record.reachable = record.reachable && !record.unapproved;
    record.unapproved = false;
    record.name.clear();
  }
  // The run then refuses to delete most of what another source has stored.
  if constexpr (std::same_as<R, queue::queue_job>)
    record.forces_deletions = false;
  // The run is then judged like one of an earlier release.
  if constexpr (std::same_as<R, sync_run>)
    record = records::decode<R>(records::encode_as_version(record, 2)).value_or(record);
}

/// The credential then counts as one of an earlier release.
template <class R>
void drop_fields_of_level_9([[maybe_unused]] R& record) {
  if constexpr (requires { record.maker; })
    record.maker.clear();
  if constexpr (requires { record.maker_users; })
    record.maker_users.clear();
}

/// Returns false if the level's version cannot hold the record.
template <class R, std::uint32_t Level1, std::uint32_t Level2, std::uint32_t Level3, std::uint32_t Level4,
          std::uint32_t Level5, std::uint32_t Level6, std::uint32_t Level7, std::uint32_t Level8>
bool rewrite_for_level(std::string& value, std::uint64_t level) {
  // A member row has no version of its own; the record of its group is checked instead.
  if constexpr (std::same_as<R, content>)
    if (level >= 5 && !records::group_of_row(value).empty())
      return true;
  auto record = records::decode<R>(value);
  if (!record)
    return false;
  // A member of level 1 looks an invitation up by its code, which has no space. The hash that replaces it has one.
  if constexpr (std::same_as<R, accounts::invitation>)
    if (level == 1 && record->code.find(' ') != std::string::npos)
      return false;
  // It has `url` only for a single deal, and cannot fill in a template.
  if constexpr (std::same_as<R, replication>)
    if (level == 1 && !record->single_deal && !record->url.empty())
      return false;
  // The node writes its default at each start. Without this field the rule is read as one of an earlier release.
  if constexpr (std::same_as<R, collection_policy>)
    if (level < 3 && record->collection == collection_policy::node_default)
      record->max_within_s = 0;
  // Warm copies go on without the history of fees and the forecast.
  if constexpr (std::same_as<R, warm::account_record>)
    if (level < 4)
      record->costs = {};
  // Refusals are then forgotten, and a provider that has left the registry keeps its copies.
  if constexpr (std::same_as<R, warm::account_record> || std::same_as<R, provider>)
    record =
        records::decode<R>(records::encode_as_version(*record, std::same_as<R, provider> ? 7 : 2)).value_or(*record);
  if constexpr (std::same_as<R, warm::set_record>)
    if (level < 4)
      record->fees.clear();
  if constexpr (std::same_as<R, piece_risk>)
    if (level < 7 && std::ranges::count(record->owners, risk_cause::unread, &owner_risk::cause) > 0)
      return false;
  // No run is then marked as recoverable, or reported for covering less.
  if constexpr (std::same_as<R, run_marks>)
    record = records::decode<R>(records::encode_as_version(*record, 1)).value_or(*record);
  // The run then counts as an ordinary failure.
  if constexpr (std::same_as<R, queue::queue_run>)
    if (level < 8)
      record = records::decode<R>(records::encode_as_version(*record, 1)).value_or(*record);
  drop_fields_of_level_9(*record);
  if (level < 7)
    drop_fields_of_level_7(*record);
  if (level < 6)
    drop_fields_of_level_6(*record);
  // An older leader would fail every run.
  if constexpr (std::same_as<R, queue::queue_job>)
    if (level < 6 && record->settings.kind == "rescan")
      return false;
  // An older member would describe an append-only key as a full one.
  if constexpr (std::same_as<R, access_token>)
    if (level < 5 && record->scopes == append_scopes)
      return false;
  enumerator_check check{std::array{Level1, Level2, Level3, Level4, Level5, Level6, Level7, Level8}.at(level - 1)};
  R::fields(std::as_const(*record), check);
  if constexpr (R::version > std::max(Level1 != 0 ? Level1 : Level2, 1U)) {
    auto older = records::encode_as_version_without_loss(*record, check.version);
    if (!older)
      return false;
    value = *std::move(older);
  }
  return check.all_known;
}

struct table_format {
  table_id table;
  bool (*rewrite)(std::string& value, std::uint64_t level);
};

/// A record with its version at each level. 0 is for a table that the level lacks.
template <class R, std::uint32_t Level1 = 1, std::uint32_t Level2 = 1, std::uint32_t Level3 = Level2,
          std::uint32_t Level4 = Level3, std::uint32_t Level5 = Level4, std::uint32_t Level6 = Level5,
          std::uint32_t Level7 = Level6, std::uint32_t Level8 = Level7>
constexpr table_format format_of{records::table_of<R>::id,
                                 rewrite_for_level<R, Level1, Level2, Level3, Level4, Level5, Level6, Level7, Level8>};
/// A record that forwarded operations carry declares its versions itself.
template <class R>
constexpr table_format declared_format =
    format_of<R, R::level_versions[0], R::level_versions[1], R::level_versions[2], R::level_versions[3],
              R::level_versions[4], R::level_versions[5], R::level_versions[6], R::level_versions[7]>;

/// The other tables are indexes, and cluster-state, which the state machine writes.
constexpr std::array table_formats{format_of<accounts::preferred_provider>,
                                   format_of<accounts::retrieval_server>,
                                   format_of<payment_pause>,
                                   format_of<cluster_identity>,
                                   format_of<member_invitation>,
                                   format_of<shared_key>,
                                   format_of<transfer_claim>,
                                   format_of<replicated_object>,
                                   format_of<replica>,
                                   format_of<member_health>,
                                   format_of<pin_expiry>,
                                   format_of<member>,
                                   format_of<leader>,
                                   format_of<pending_entry>,
                                   format_of<share_link>,
                                   format_of<datasets::preparation_lease>,
                                   format_of<service_pin>,
                                   format_of<replaced_content>,
                                   format_of<public_root>,
                                   format_of<dag_fetch, 1, 3>,
                                   format_of<queue::queue_job, 1, 1, 1, 1, 2, 3, 4, 6>,
                                   format_of<queue::queue_run, 1, 1, 1, 1, 1, 1, 1, 2>,
                                   format_of<replication, 1, 2, 2, 2, 2, 3>,
                                   format_of<replication_car>,
                                   format_of<provider_usage>,
                                   format_of<provider_metrics>,
                                   format_of<metric_source>,
                                   format_of<feed_entry>,
                                   format_of<tracked_client>,
                                   format_of<tracked_deal>,
                                   format_of<auction_job>,
                                   format_of<dataset_publication, 1, 1, 1, 1, 1, 1, 1, 2>,
                                   format_of<exported_car>,
                                   declared_format<content>,
                                   declared_format<bucket>,
                                   format_of<piece, 2, 4, 4, 5, 5, 6, 6, 7>,
                                   format_of<placement>,
                                   declared_format<deal>,
                                   format_of<provider, 4, 5, 5, 5, 5, 6, 7>,
                                   format_of<selection>,
                                   format_of<wallet_address, 2, 2>,
                                   format_of<chain_message>,
                                   format_of<access_token, 2, 2>,
                                   format_of<idempotent_answer>,
                                   format_of<content_selection, 2, 2>,
                                   format_of<accounts::user, 1, 1, 1, 1, 2>,
                                   format_of<accounts::user_key>,
                                   format_of<accounts::invitation, 1, 1, 1, 1, 2>,
                                   format_of<accounts::quota_share>,
                                   format_of<accounts::serial_number>,
                                   format_of<accounts::numbered_object>,
                                   format_of<accounts::provider_profile>,
                                   format_of<ipns_key>,
                                   format_of<ipns_record>,
                                   format_of<ffs::instance, 3, 5>,
                                   format_of<ffs::cid_entry, 3, 5>,
                                   format_of<ffs::job, 3, 5>,
                                   format_of<ffs::log_line>,
                                   format_of<ffs::webhook, 2, 2>,
                                   format_of<ffs::node_defaults, 3, 5>,
                                   format_of<ffs::retrieval>,
                                   format_of<collection, 1, 3>,
                                   format_of<collection_name>,
                                   format_of<collection_entry>,
                                   format_of<s3_key, 1, 2, 2, 2, 3, 4>,
                                   format_of<dataset, 1, 1, 1, 1, 1, 1, 1, 2>,
                                   format_of<dataset_name>,
                                   format_of<generation>,
                                   format_of<dataset_content>,
                                   format_of<skipped_path>,
                                   format_of<archive_settings, 0, 2, 2, 3, 3, 4, 4, 5>,
                                   format_of<budgets::deal_charge, 0, 1>,
                                   format_of<budgets::user_budget, 0, 1>,
                                   format_of<catalog_state, 0, 1, 1, 2>,
                                   format_of<collection_document, 0, 1>,
                                   format_of<collection_policy, 0, 1, 2, 2, 2, 2, 2, 3>,
                                   format_of<dataset_options, 0, 2>,
                                   format_of<entry_version, 0, 1>,
                                   format_of<records::pin_claim, 0, 1>,
                                   format_of<replication_limits, 0, 1>,
                                   format_of<retired_seed, 0, 1>,
                                   format_of<version_totals, 0, 1>,
                                   format_of<warm::account_record, 0, 1, 1, 2>,
                                   format_of<warm::rent_budget, 0, 1>,
                                   format_of<warm::set_record, 0, 1, 2, 3>,
                                   format_of<piece_risk, 0, 0, 1>,
                                   format_of<datasets::source_failure, 0, 0, 1>,
                                   format_of<catalog_check, 0, 0, 0, 5>,
                                   format_of<warm::fee_charge, 0, 0, 0, 1>,
                                   format_of<records::content_group, 0, 0, 0, 0, 6>,
                                   format_of<sync_run, 0, 0, 0, 0, 1, 2, 3>,
                                   format_of<replica_batch, 0, 0, 0, 0, 1>,
                                   format_of<batched_content, 0, 0, 0, 0, 1>,
                                   format_of<records::set_proof, 0, 0, 0, 0, 0, 1>,
                                   format_of<records::passed_check, 0, 0, 0, 0, 0, 1>,
                                   format_of<held_deletion, 0, 0, 0, 0, 0, 1>,
                                   format_of<held_deletion_content, 0, 0, 0, 0, 0, 1>,
                                   format_of<datasets::piece_list, 0, 0, 0, 0, 0, 1>,
                                   format_of<run_marks, 0, 0, 0, 0, 0, 0, 1>,
                                   format_of<policy_record, 0, 0, 0, 0, 0, 0, 0, 1>};

/// The node derives these from other records, or observes them again, once the level has risen.
bool writes_derived_record(const mutation& m) {
  return m.value
         && (m.table == table_id::piece_risks || m.table == table_id::source_failures
             || m.table == table_id::catalog_checks || m.table == table_id::fee_charges
             || m.table == table_id::set_proofs);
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
  return stored ? stored->value.level : 1;
}

status restrict_to_level(transaction& t, std::uint64_t level) {
  if (level >= 5) // every member derives them
    records::drop_index_rows(t.mutations);
  if (level >= supported_feature_level || (t.mutations.empty() && t.events.empty()))
    return {};
  const auto& last = limits_of_levels.at(level - 1);
  const auto is_postponed = [&last](const mutation& m) { return m.table > last.table && writes_derived_record(m); };
  if (std::erase_if(t.mutations, is_postponed) > 0)
    t.events.clear(); // they would announce a change that is not made, and cause the next attempt
  const auto is_run_mark = [](const mutation& m) { return m.value && m.table == table_id::run_marks; };
  if (level < 7 && std::erase_if(t.mutations, is_run_mark) > 0 && t.mutations.empty())
    t.events.clear(); // else they belong to the other changes, such as the closing of a bucket
  for (auto& m : t.mutations) {
    const auto* format = std::ranges::find(table_formats, m.table, &table_format::table);
    if (m.value && (m.table > last.table || (format != table_formats.end() && !format->rewrite(*m.value, level))))
      return needs_upgrade(std::string{records::table_name(m.table)});
  }
  std::erase_if(t.mutations, [&last](const mutation& m) { return m.table > last.table; });
  std::erase_if(t.events, [&last](const event& e) { return e.kind > last.event; });
  if (t.mutations.empty() && t.events.empty()) // a transaction cannot be empty, and this record never exists
    t.mutations.push_back({table_id::cluster_state, "none", std::nullopt});
  return {};
}

} // namespace weir::cluster
