// This file describes the formats of feature level 1. It does not change when a format does.
#include "actors/cluster/consensus/feature_gate.hpp"

#include "actors/accounts/tables.hpp"
#include "actors/cluster/consensus/consensus_records.hpp"
#include "actors/cluster/objects/tables.hpp"
#include "actors/cluster/objects/transfer_claims.hpp"
#include "actors/collections/tables.hpp"
#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/records/replication_tables.hpp"
#include "actors/ipfs/records/tables.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/queue/job_records.hpp"
#include "storage/replication/older_version.hpp"

namespace weir::cluster {

namespace {

constexpr auto last_level_1_table = table_id::exported_cars;
constexpr auto last_level_1_event = event_kind::client_changed;
static_assert(static_cast<int>(last_level_1_event) == 141, "append new events to the enumeration");

/// The last enumerator of each enumeration that the records of level 1 contain.
constexpr std::tuple last_level_1_enumerators{
    errc::no_quorum,      content_state::removed,   content_use::stage,        bucket_state::complete,
    bucket_ready::closed, piece_state::retired,     deal_state::expired,       message_state::failed,
    ffs::job_state::done, ffs::job_cause::move,     ffs::job_step::finish,     dataset_state::removed,
    fetch_state::failed,  replica_state::releasing, replication_state::removed};

template <class E>
bool is_level_1_enumerator(E value) {
  auto allows = [value]<class Last>(Last last) {
    if constexpr (std::same_as<E, Last>)
      return value <= last;
    else
      return true;
  };
  return std::apply([&](auto... last) { return (allows(last) && ...); }, last_level_1_enumerators);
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
      all_known = all_known && is_level_1_enumerator(field);
    } else if constexpr (records::detail::is_list<T>) {
      for (const auto& element : field)
        (*this)(name, element);
    } else if constexpr (requires { T::fields(field, *this); }) {
      T::fields(field, *this);
    }
  }
};

/// Returns false if the older version cannot hold the record.
template <class R, std::uint32_t Version>
bool rewrite_for_level_1(std::string& value) {
  const auto record = records::decode<R>(value);
  if (!record)
    return false;
  // A member of level 1 looks an invitation up by its code, which has no space. The hash that replaces it has one.
  if constexpr (std::same_as<R, accounts::invitation>)
    if (record->code.find(' ') != std::string::npos)
      return false;
  // It has `url` only for a single deal, and cannot fill in a template.
  if constexpr (std::same_as<R, replication>)
    if (!record->single_deal && !record->url.empty())
      return false;
  enumerator_check check{Version};
  R::fields(*record, check);
  if constexpr (R::version > Version) {
    auto older = records::encode_as_version_without_loss(*record, Version);
    if (!older)
      return false;
    value = *std::move(older);
  }
  return check.all_known;
}

struct level_1_format {
  table_id table;
  bool (*rewrite)(std::string& value);
};

template <class R, std::uint32_t Version = 1>
constexpr level_1_format format_of{records::table_of<R>::id, rewrite_for_level_1<R, Version>};

/// The other tables of level 1 are indexes, and cluster-state, which the state machine writes.
constexpr std::array level_1_formats{format_of<accounts::preferred_provider>,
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
                                     format_of<dag_fetch>,
                                     format_of<queue::queue_job>,
                                     format_of<queue::queue_run>,
                                     format_of<replication>,
                                     format_of<replication_car>,
                                     format_of<provider_usage>,
                                     format_of<provider_metrics>,
                                     format_of<metric_source>,
                                     format_of<feed_entry>,
                                     format_of<tracked_client>,
                                     format_of<tracked_deal>,
                                     format_of<auction_job>,
                                     format_of<dataset_publication>,
                                     format_of<exported_car>,
                                     format_of<content, 4>,
                                     format_of<bucket, 2>,
                                     format_of<piece, 2>,
                                     format_of<placement>,
                                     format_of<deal, 3>,
                                     format_of<provider, 4>,
                                     format_of<selection>,
                                     format_of<wallet_address, 2>,
                                     format_of<chain_message>,
                                     format_of<access_token, 2>,
                                     format_of<idempotent_answer>,
                                     format_of<content_selection, 2>,
                                     format_of<accounts::user>,
                                     format_of<accounts::user_key>,
                                     format_of<accounts::invitation>,
                                     format_of<accounts::quota_share>,
                                     format_of<accounts::serial_number>,
                                     format_of<accounts::numbered_object>,
                                     format_of<accounts::provider_profile>,
                                     format_of<ipns_key>,
                                     format_of<ipns_record>,
                                     format_of<ffs::instance, 3>,
                                     format_of<ffs::cid_entry, 3>,
                                     format_of<ffs::job, 3>,
                                     format_of<ffs::log_line>,
                                     format_of<ffs::webhook, 2>,
                                     format_of<ffs::node_defaults, 3>,
                                     format_of<ffs::retrieval>,
                                     format_of<collection>,
                                     format_of<collection_name>,
                                     format_of<collection_entry>,
                                     format_of<s3_key>,
                                     format_of<dataset>,
                                     format_of<dataset_name>,
                                     format_of<generation>,
                                     format_of<dataset_content>,
                                     format_of<skipped_path>};

error needs_upgrade(std::string what) {
  return fail(errc::no_quorum,
              "This write needs a feature that some members of the cluster lack. Upgrade all members, or remove those "
              "that are gone. Nothing was written.",
              std::move(what));
}

} // namespace

result<std::uint64_t> feature_level_in(const records::reader& state) {
  WEIR_TRY(const auto stored, state.find<cluster_level>(cluster_level::key));
  return stored ? stored->value.level : 1;
}

status restrict_to_level(transaction& t, std::uint64_t level) {
  if (level >= 2 || (t.mutations.empty() && t.events.empty()))
    return {};
  for (auto& m : t.mutations) {
    const auto* format = std::ranges::find(level_1_formats, m.table, &level_1_format::table);
    if (m.value && (m.table > last_level_1_table || (format != level_1_formats.end() && !format->rewrite(*m.value))))
      return needs_upgrade(std::string{records::table_name(m.table)});
  }
  std::erase_if(t.mutations, [](const mutation& m) { return m.table > last_level_1_table; });
  std::erase_if(t.events, [](const event& e) { return e.kind > last_level_1_event; });
  if (t.mutations.empty() && t.events.empty()) // a transaction cannot be empty, and this record never exists
    t.mutations.push_back({table_id::cluster_state, "none", std::nullopt});
  return {};
}

} // namespace weir::cluster
