#include "actors/recovery/catalog/catalog_tables.hpp"

#include "actors/ipfs/service_pins.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/credentials/tables.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "messages/types/queue.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_expansion.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

/// A summary holds the fields of a record that count. An empty one is equal to no record.
template <class... Fields>
std::string summary_of_fields(const Fields&... fields) {
  records::wire_writer out;
  records::detail::encoder encoder{out, UINT32_MAX};
  (encoder.value(fields), ...);
  return out.take();
}

std::string counted_fields(const content& c) {
  if (c.state == content_state::removed || c.owner == catalog_owner)
    return {};
  return summary_of_fields(c.owner, c.name, c.cid, c.copies, c.use, c.unverified, c.encryption);
}

std::string counted_fields(const provider& p) {
  return p.country;
}

std::string counted_fields(const ipns_record& r) {
  return r.lifetime_s == 0 ? std::string{} : summary_of_fields(r.value, r.ttl_s, r.lifetime_s);
}

std::string counted_fields(const accounts::user_key& k) {
  return k.session ? std::string{} : records::encode(k);
}

std::string counted_fields(const ffs::cid_entry& e) {
  return summary_of_fields(e.config, e.cold.enabled, e.cold.content);
}

std::string counted_fields(const ffs::webhook& w) {
  return summary_of_fields(w.url, w.secret, w.events);
}

std::string counted_fields(const dataset& d) {
  return summary_of_fields(d.name, d.path, d.is_public, d.index, d.state == dataset_state::removed);
}

std::string counted_fields(const generation& g) {
  return g.done() ? summary_of_fields(g.manifest, g.content) : std::string{};
}

std::string counted_fields(const dataset_publication& p) {
  return summary_of_fields(p.no_store, p.ipns_name);
}

std::string counted_fields(replication r) {
  if (r.state != replication_state::paused && r.state != replication_state::removed)
    r.state = replication_state::active;
  r.problem = {};
  r.total = r.completed = r.in_progress = r.active_deals = r.pending_deals = 0;
  return records::encode(r);
}

std::string counted_fields(const queue::queue_job& j) {
  const auto& s = j.settings;
  return summary_of_fields(s, j.paused, s.exclude, s.deletes, s.allow_empty, s.exclude_caches, s.one_file_system,
                           s.no_watch, s.at, s.delete_excluded, s.max_wait);
}

/// Only the end of a run that has changed something counts.
std::string counted_fields(const sync_run& run) {
  return run.outcome.reached_end && run.same_as == 0 ? summary_of_fields(run.ended) : std::string{};
}

/// Judges the mutations of one transaction.
class change_counter {
public:
  change_counter(const records::record_store& store, const records::reader& newest, const committed& transaction)
      : store_{store}, newest_{newest}, transaction_{transaction} {}

  result<bool> counts(const mutation& m) {
    using enum table_id;
    if (m.table == records::table_of<entry_version>::id || m.table == records::table_of<collection_policy>::id
        || m.table == records::table_of<collection_document>::id || m.table == piece_lists)
      return differs(m, [](const std::string& value) { return result<std::string>{value}; });
    switch (m.table) {
    case wallets:
    case users:
    case invitations:
    case user_budgets:
    case rent_budgets:
    case provider_profiles:
    case preferred_providers:
    case collections:
    case collection_entries:
    case s3_keys:
    case collection_grants:
    case share_links:
    case service_pins:
    case public_roots:
    case ipns_keys:
    case ffs_instances:
    case ffs_defaults:
    case dataset_options:
    case replication_limits:
    case archive_settings:
    case retired_seeds:
      return differs(m, [](const std::string& value) { return result<std::string>{value}; });
    case contents:
      return is_content_changed(m);
    case content_groups:
      return is_group_changed(m, false);
    case providers:
      return differs_in_counted_fields<provider>(m);
    case ipns_records:
      return differs_in_counted_fields<ipns_record>(m);
    case user_keys:
      return differs_in_counted_fields<accounts::user_key>(m);
    case ffs_cids:
      return differs_in_counted_fields<ffs::cid_entry>(m);
    case ffs_webhooks:
      return differs_in_counted_fields<ffs::webhook>(m);
    case datasets:
      return differs_in_counted_fields<dataset>(m);
    case generations:
      return differs_in_counted_fields<generation>(m);
    case dataset_publications:
      return differs_in_counted_fields<dataset_publication>(m);
    case replications:
      return differs_in_counted_fields<replication>(m);
    case queue_jobs:
      return differs_in_counted_fields<queue::queue_job>(m);
    case sync_runs:
      return m.value ? differs_in_counted_fields<sync_run>(m) : result<bool>{false};
    case tracked_clients:
      return m.value ? is_new(m) : result<bool>{true};
    case tokens:
      return is_lasting_token(m);
    case buckets:
      return is_new_dedicated_bucket(m);
    case pieces:
      return is_new_piece_without_part(m);
    case placements:
      return is_placement_outside_header(m);
    default:
      return false;
    }
  }

  result<bool> is_by_user(const mutation& m) {
    using enum table_id;
    switch (m.table) {
    case collection_names:
    case dataset_names:
      return true;
    case collection_policies:
      return m.key == records::encode_key(collection_policy::node_default) ? result<bool>{false} : counts(m);
    case collection_entries:
    case collection_documents:
    case users:
    case user_keys:
    case user_budgets:
    case s3_keys:
    case collection_grants:
    case ipns_keys:
      return counts(m);
    case share_links:
    case ffs_instances:
    case replications:
      return is_new(m);
    case contents:
      return is_content_changed_by_user(m);
    case content_groups:
      return is_group_changed(m, true);
    default:
      return false;
    }
  }

  result<bool> withdraws_access(const mutation& m) {
    using enum table_id;
    switch (m.table) {
    case tokens:
      return m.value ? result<bool>{false} : is_lasting_token(m);
    case s3_keys:
    case invitations:
      return !m.value;
    case share_links: // the node also removes those that have expired
      return std::ranges::count(transaction_.events, event_kind::share_revoked, &event::kind) > 0;
    case collection_grants:
      return loses_rights<collection_grant>(m, [](auto& old, auto& now) { return old.can_write && !now.can_write; });
    case users:
      return loses_rights<accounts::user>(m, [](auto& old, auto& now) {
        return (now.disabled && !old.disabled) || (old.admin && !now.admin)
               || (!old.password_hash.empty() && old.password_hash != now.password_hash);
      });
    default:
      return false;
    }
  }

private:
  /// Whether the record is removed, or `is_less(before, after)`.
  template <class Record, class Compare>
  result<bool> loses_rights(const mutation& m, Compare is_less) {
    WEIR_TRY(const auto row, value_before(m.table, m.key));
    if (!row || !m.value)
      return row.has_value();
    WEIR_TRY(const auto old, records::decode<Record>(*row));
    WEIR_TRY(const auto now, records::decode<Record>(*m.value));
    return is_less(old, now);
  }

  /// The content that the mutation writes, with the fields that its group had then.
  result<content> written_content(const mutation& m) {
    if (records::group_of_row(*m.value).empty())
      return records::decode<content>(*m.value);
    WEIR_TRY(auto member, records::decode_content_row(m.key, *m.value));
    return merged(std::move(member), transaction_.rev);
  }

  result<std::optional<content>> content_before(const std::string& key) {
    WEIR_TRY(const auto row, value_before(table_id::contents, key));
    if (!row)
      return std::optional<content>{};
    WEIR_TRY(auto found, records::decode_content_row(key, *row));
    if (!found.group.value.empty()) {
      WEIR_TRY(found, merged(std::move(found), revision{transaction_.rev.value - 1}));
    }
    return std::optional{std::move(found)};
  }

  result<content> merged(content member, revision at) {
    const std::pair key{member.group, at};
    if (!groups_.contains(key)) {
      WEIR_TRY(const auto state, store_.view_at(at));
      WEIR_TRY(auto group, state->get<records::content_group>(member.group));
      groups_.emplace(key, std::move(group.value));
    }
    return records::merge_member(std::move(member), groups_.at(key));
  }

  result<bool> is_content_changed(const mutation& m) {
    WEIR_TRY(const auto old, content_before(m.key));
    const auto from = old ? counted_fields(*old) : std::string{};
    if (!m.value)
      return !from.empty();
    WEIR_TRY(const auto now, written_content(m));
    if (from == counted_fields(now))
      return false;
    if (!old || old->copies == 0 || now.copies != 0 || now.state == content_state::removed)
      return true;
    WEIR_TRY(const bool is_retired, is_replaced_index(now.id));
    return !is_retired;
  }

  /// The node retires such an index as soon as a part names the newer one, and a recovered node does so again. If that
  /// counted, the part would be out of date the moment that it became retrievable.
  result<bool> is_replaced_index(const content_id& id) const {
    WEIR_TRY(const auto mark, newest_.find<dataset_content>(id));
    if (!mark || !mark->value.is_index)
      return false;
    WEIR_TRY(const auto set, newest_.find<dataset>(mark->value.dataset));
    return set && set->value.index_content != id;
  }

  /// A group that is created or deleted counts through the rows of its members.
  result<bool> is_group_changed(const mutation& m, bool by_user) {
    WEIR_TRY(const auto row, value_before(m.table, m.key));
    if (!row || !m.value)
      return false;
    WEIR_TRY(const auto old, records::decode<records::content_group>(*row));
    WEIR_TRY(const auto now, records::decode<records::content_group>(*m.value));
    return by_user ? old.shared.copies != now.shared.copies : counted_fields(old.shared) != counted_fields(now.shared);
  }

  /// The node itself removes pruned versions, replaced pins, and contents that have terms of their own.
  result<bool> is_content_changed_by_user(const mutation& m) {
    if (!m.value)
      return false;
    WEIR_TRY(const auto now, written_content(m));
    if (now.owner == catalog_owner)
      return false;
    WEIR_TRY(const auto old, content_before(m.key));
    if (!old || old->name != now.name)
      return true;
    if (now.terms.own || now.use != content_use::promise || old->state == content_state::removed)
      return false;
    if (now.state != content_state::removed)
      return old->copies != now.copies;
    return std::ranges::none_of(transaction_.mutations, [](const mutation& other) {
      return other.table == table_id::entry_versions || other.table == records::table_of<replaced_content>::id;
    });
  }

  result<const records::reader*> before() {
    if (!before_) {
      WEIR_TRY(before_, store_.view_at(revision{transaction_.rev.value - 1}));
    }
    return before_.get();
  }

  result<std::optional<std::string>> value_before(table_id table, std::string_view key) {
    WEIR_TRY(const auto* state, before());
    WEIR_TRY(auto row, state->find_raw(table, key));
    return row ? std::optional{std::move(row->value)} : std::nullopt;
  }

  result<bool> is_new(const mutation& m) {
    WEIR_TRY(const auto old, value_before(m.table, m.key));
    return !old;
  }

  result<bool> differs(const mutation& m, result<std::string> (*summarize)(const std::string&)) {
    WEIR_TRY(const auto old, value_before(m.table, m.key));
    WEIR_TRY(const auto from, old ? summarize(*old) : result<std::string>{std::string{}});
    WEIR_TRY(const auto to, m.value ? summarize(*m.value) : result<std::string>{std::string{}});
    return from != to;
  }

  template <class Record>
  result<bool> differs_in_counted_fields(const mutation& m) {
    return differs(m, [](const std::string& value) -> result<std::string> {
      WEIR_TRY(const auto record, records::decode<Record>(value));
      return counted_fields(record);
    });
  }

  /// The token of a login session does not count.
  result<bool> is_lasting_token(const mutation& m) {
    WEIR_TRY(const auto old, value_before(m.table, m.key));
    if (old == m.value)
      return false;
    WEIR_TRY(const auto token, records::decode<access_token>(m.value ? *m.value : *old));
    WEIR_TRY(const auto state, store_.view_at(revision{transaction_.rev.value - (old ? 1 : 0)}));
    WEIR_TRY(const auto key, state->find<accounts::user_key>({token.owner, token.hash}));
    return !key || !key->value.session;
  }

  result<bool> is_new_dedicated_bucket(const mutation& m) {
    if (!m.value)
      return false;
    WEIR_TRY(const auto b, records::decode<bucket>(*m.value));
    return b.global() || b.ready != bucket_ready::open ? result<bool>{false} : is_new(m);
  }

  result<bool> is_new_piece_without_part(const mutation& m) {
    if (!m.value)
      return false;
    WEIR_TRY(const auto p, records::decode<piece>(*m.value));
    return p.catalog.exists() ? result<bool>{false} : is_new(m);
  }

  /// The header of a part lists the contents that were packed into its piece, and a recovery finds the first
  /// place of a duplicate by its CID.
  result<bool> is_placement_outside_header(const mutation& m) {
    if (!m.value)
      return false;
    WEIR_TRY(const auto at, records::decode<placement>(*m.value));
    WEIR_TRY(const auto placed, newest_.find<content>(at.content));
    WEIR_TRY(const auto carrier, newest_.find<piece>(at.piece));
    if (!placed || !carrier || placed->value.owner == catalog_owner)
      return false;
    if (placed->value.bucket != carrier->value.bucket && !placed->value.terms.own) {
      WEIR_TRY(const auto old, content_before(records::encode_key(at.content)));
      if (old && old->state < content_state::packed)
        return false;
    }
    if (!carrier->value.catalog.exists())
      return true;
    if (placed->value.bucket == carrier->value.bucket)
      return false;
    WEIR_TRY(const auto existed, value_before(table_id::pieces, records::encode_key(at.piece)));
    return existed.has_value();
  }

  const records::record_store& store_;
  const records::reader& newest_;
  const committed& transaction_;
  std::shared_ptr<const records::reader> before_;
  std::map<std::pair<group_id, revision>, records::content_group> groups_;
};

/// Only the node packs groups, and it changes no counted field. Judging the members would read each of them.
bool packs_groups(const committed& t) {
  return std::ranges::any_of(t.events,
                             [](auto& e) { return e.kind == event_kind::content_packed && records::is_set_event(e); });
}

/// Whether it is a step of a rescan whose changes wait. A part would name pieces that no provider has, and cost the
/// piece that the wait saves. They count when the replication sets their copies.
bool collects_changes(const committed& t) {
  const auto is_step = [](const event& e) {
    return e.kind == event_kind::dataset_progress || e.kind == event_kind::dataset_completed;
  };
  return std::ranges::any_of(t.events, is_step) && std::ranges::any_of(t.mutations, [](const mutation& m) {
           return m.value && m.table == table_id::datasets
                  && records::decode<dataset>(*m.value).value_or({}).wait.is_open();
         });
}

/// Whether the mutation buys or pads a CAR of a data set whose index waits. The CAR is of no use to a recovery without
/// that index, whose purchase counts.
result<bool> precedes_waiting_index(const records::record_store& store, const records::reader& newest,
                                    const committed& t, const mutation& m) {
  using enum table_id;
  if (m.table != contents && m.table != pieces && m.table != placements && m.table != generations)
    return false;
  const auto written = std::ranges::find(t.mutations, contents, &mutation::table);
  const auto id = written == t.mutations.end() ? std::nullopt : records::decode_key<content_id>(written->key);
  WEIR_TRY(const auto mark, id ? newest.find<dataset_content>(*id) : std::optional<records::stored<dataset_content>>{});
  if (!mark)
    return false;
  WEIR_TRY(const auto then, store.view_at(t.rev));
  WEIR_TRY(const auto set, then->find<dataset>(mark->value.dataset));
  return set && set->value.wait.is_open() && set->value.state != dataset_state::removed;
}

} // namespace

bool is_in_catalog(table_id table) {
  using enum table_id;
  static constexpr std::array excluded{cluster_members,    cluster_leader,     cluster_identity, cluster_invitations,
                                       cluster_keys,       cluster_state,      cluster_payments, replicas,
                                       member_health,      replicated_objects, pin_expiries,     pin_claims,
                                       preparation_leases, idempotency,        transfer_claims,  usage,
                                       piece_risks,        catalog_checks,     replica_batches,  batched_contents,
                                       group_edits,        cluster_policies};
  return !records::table_name(table).empty() && !records::is_index(table)
         && std::ranges::find(excluded, table) == excluded.end();
}

result<bool> has_counted_change(const records::record_store& store, const records::reader& newest,
                                const committed& transaction) {
  if (collects_changes(transaction))
    return false;
  change_counter counter{store, newest, transaction};
  const bool is_packing = packs_groups(transaction);
  for (const auto& m : transaction.mutations) {
    WEIR_TRY(const bool counts, is_packing&& m.table == table_id::contents ? false : counter.counts(m));
    WEIR_TRY(const bool waits, counts ? precedes_waiting_index(store, newest, transaction, m) : false);
    if (counts && !waits)
      return true;
  }
  return false;
}

result<bool> has_user_change(const records::record_store& store, const committed& transaction) {
  if (packs_groups(transaction))
    return false;
  const auto newest = store.snapshot();
  change_counter counter{store, *newest, transaction};
  for (const auto& m : transaction.mutations)
    if (auto is_by_user = counter.is_by_user(m); !is_by_user || *is_by_user)
      return is_by_user;
  return false;
}

result<bool> withdraws_access(const records::record_store& store, const committed& transaction) {
  const auto newest = store.snapshot();
  change_counter counter{store, *newest, transaction};
  for (const auto& m : transaction.mutations)
    if (auto withdraws = counter.withdraws_access(m); !withdraws || *withdraws)
      return withdraws;
  return false;
}

result<std::string> naming_fields(table_id table, const std::string& value) {
  if (table == table_id::datasets) {
    WEIR_TRY(const auto set, records::decode<dataset>(value));
    return summary_of_fields(set.name, set.index);
  }
  if (table == table_id::ffs_cids) {
    WEIR_TRY(const auto entry, records::decode<ffs::cid_entry>(value));
    return summary_of_fields(entry.cold.content);
  }
  WEIR_TRY(const auto c, records::decode_content_row({}, value));
  return summary_of_fields(c.owner, c.name, c.cid);
}

} // namespace weir::recovery
