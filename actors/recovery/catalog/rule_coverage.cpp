// Whether a recovery would bring back the present rules and holds of a collection. With older ones, the recovered node
// would prune what the owner has decided to keep.
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/verdict/collection_sets.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "actors/support/subscription.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// The settings that decide when a version goes.
std::string encoded_rules(collection_policy policy) {
  policy.copies = 0;
  policy.providers = {};
  policy.tags.clear();
  return records::encode(policy);
}

/// No name list has them.
std::string encoded_lifecycle(const collection_policy& policy) {
  collection_policy only;
  only.lifecycle = policy.lifecycle;
  return records::encode(only);
}

/// The version in the collection that the mutation writes, if there is one.
result<std::optional<collection_entry>> written_version(const mutation& m, const collection_id& id) {
  const bool is_entry = m.table == table_id::collection_entries;
  if (!m.value || (!is_entry && m.table != table_id::entry_versions) || !m.key.starts_with(records::encode_prefix(id)))
    return std::optional<collection_entry>{};
  if (is_entry) {
    WEIR_TRY(auto entry, records::decode<collection_entry>(*m.value));
    return std::optional{std::move(entry)};
  }
  WEIR_TRY(auto old, records::decode<entry_version>(*m.value));
  return std::optional{std::move(old.entry)};
}

/// Whether the transaction gives an existing version new headers. It spares a read for each file of an upload.
bool changes_a_version(const committed& t) {
  return std::ranges::any_of(t.events, [](const event& e) {
    return e.kind == event_kind::collection_changed && fact_of(e, "change") == "changed";
  });
}

/// What the journal shows of a collection's rules and holds after a revision.
class rule_changes {
public:
  rule_changes(const records::record_store& store, const collection_policy& present, const std::string& path,
               const collection_policy& before)
      : store_{store}, present_{present}, path_{path}, rules_{encoded_rules(before)} {}

  status add(const committed& t) {
    const bool may_change_locks = present_.object_lock && changes_a_version(t);
    for (const auto& m : t.mutations) {
      if (m.value && m.table == table_id::collection_policies && m.key == records::encode_key(present_.collection)) {
        WEIR_TRY(const auto policy, records::decode<collection_policy>(*m.value));
        if (const auto rules = encoded_rules(policy); std::exchange(rules_, rules) != rules)
          rules_changed = t.rev;
      } else if (may_change_locks) {
        WEIR_CHECK(add_if_lock_changes(m, t.rev));
      }
    }
    return {};
  }

  revision rules_changed{};
  std::map<content_id, revision> locks_changed;

private:
  status add_if_lock_changes(const mutation& m, revision at) {
    WEIR_TRY(const auto after, written_version(m, present_.collection));
    if (!after || !after->path.starts_with(path_))
      return {};
    WEIR_TRY(const auto earlier, store_.view_at(revision{at.value - 1}));
    WEIR_TRY(const auto row, earlier->find_raw(m.table, m.key));
    if (!row)
      return {};
    WEIR_TRY(const auto before, written_version({m.table, m.key, row->value}, present_.collection));
    const auto from = collections::lock_of(before->headers), to = collections::lock_of(after->headers);
    if (collections::version_id_of(*before) == collections::version_id_of(*after)
        && std::tie(from.mode, from.until, from.legal_hold) != std::tie(to.mode, to.until, to.legal_hold))
      locks_changed[after->content] = at;
    return {};
  }

  const records::record_store& store_;
  const collection_policy& present_;
  const std::string& path_;
  std::string rules_;
};

} // namespace

result<bool> name_coverage::covers_rules(const collection_id& id, const std::string& path) {
  WEIR_TRY(const auto now, state_->get<collection>(id));
  WEIR_TRY(const auto totals, collections::totals_of(*state_, id));
  WEIR_TRY(const auto policy, collections::policy_of(*state_, id));
  if (now.rev <= unchanged_until_ || (now.value.entries == 0 && totals.versions == 0))
    return true;
  collection_policy recovered{id};
  std::optional<rule_changes> changes;
  const auto read = [&]() -> status {
    if (unchanged_until_ != revision{}) {
      WEIR_TRY(const auto earlier, store_->view_at(unchanged_until_));
      WEIR_TRY(recovered, collections::policy_of(*earlier, id));
    }
    changes.emplace(*store_, policy, path, recovered);
    return each_transaction(*store_, unchanged_until_, now.rev, *stopping_,
                            [&](const committed_ptr& t) -> result<bool> {
                              WEIR_CHECK(changes->add(*t));
                              return true;
                            });
  };
  if (const auto outcome = read(); !outcome)
    return is_journal_gap(outcome.error()) ? result<bool>{false} : outcome.error();
  if (encoded_lifecycle(policy) != encoded_lifecycle(recovered))
    return false;
  // The name list of a piece that was packed later has the change.
  for (const auto& [locked, at] : changes->locks_changed) {
    WEIR_TRY(const bool is_listed, covers(locked, at));
    if (!is_listed)
      return false;
  }
  if (changes->rules_changed == revision{})
    return true;
  bool is_listed = false;
  WEIR_CHECK(each_entry_set(*state_, id,
                            [&](const records::content_set& set, const records::collection_share&) -> result<bool> {
                              WEIR_TRY(is_listed, covers(set.sample.id, changes->rules_changed));
                              return !is_listed;
                            }));
  return is_listed;
}

} // namespace weir::recovery
