#include "actors/model/invariants/invariants.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/early_release.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_settlement.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir {

namespace {

using finding = std::optional<invariant_violation>;

/// The chain can show several steps of a warm copy at once.
bool is_reachable(deal_state from, deal_state to) {
  std::vector reached{from};
  for (std::size_t i = 0; i < reached.size(); ++i)
    for (const auto& [source, target] : deal_transitions())
      if (source == reached[i] && std::ranges::find(reached, target) == reached.end())
        reached.push_back(target);
  return std::ranges::find(reached, to) != reached.end();
}

/// The node has ended a warm copy, and needs it again before its removal.
bool is_reinstated(const deal& before, const deal& after) {
  return before.state == deal_state::expired && before.warm.rented && after.state == deal_state::activated;
}

template <class State>
finding illegal_move(const std::string& subject, const char* kind, State from, State to) {
  return invariant_violation{"legal-state", subject,
                             std::string{"A "} + kind + " cannot move from " + std::string{to_string(from)} + " to "
                                 + std::string{to_string(to)} + "."};
}

finding last_copy(const std::string& subject, std::string message) {
  return invariant_violation{"keeps-a-copy", subject, std::move(message)};
}

/// Whether the lock is one that no caller can bypass.
bool is_binding(const collections::version_lock& lock, unix_ms now) {
  return lock.legal_hold || (lock.mode == lock_mode::compliance && lock.retains(now));
}

class invariant_checker {
public:
  invariant_checker(const records::reader& state, transaction& t, unix_ms now)
      : state_{state}, after_{state, t}, t_{t}, now_{now} {}

  result<finding> run() {
    for (const auto& m : t_.mutations) {
      WEIR_TRY(auto found, m.fresh ? finding{} : check(m));
      if (found)
        return found;
    }
    return finding{};
  }

private:
  result<finding> check(const mutation& m) {
    switch (m.table) {
    case table_id::pieces:
      return check_piece(m);
    case table_id::deals:
      return check_deal(m);
    case table_id::contents:
      return check_content(content_id{m.key});
    case table_id::content_groups:
      return check_group(m);
    case table_id::collection_entries:
      return check_version<collection_entry>(m);
    case table_id::entry_versions:
      return check_version<entry_version>(m);
    default:
      return finding{};
    }
  }

  result<finding> check_piece(const mutation& m) {
    WEIR_TRY(const auto before, read<piece>(m.key));
    if (!before)
      return finding{};
    const auto name = before->cid.text();
    if (!m.value)
      return last_copy(name, "The record of a piece cannot be deleted.");
    WEIR_TRY(const auto after, records::decode<piece>(*m.value));
    if (after.state != before->state && !allowed(before->state, after.state))
      return illegal_move(name, "piece", before->state, after.state);
    const bool drops_file = before->local && !after.local && !has_event(event_kind::store_damaged, name);
    const bool retires = after.state == piece_state::retired && before->state != piece_state::retired;
    if (!drops_file && !retires)
      return finding{};
    WEIR_TRY(const bool has_deal, has_active_deal(after.cid));
    WEIR_TRY(const bool has_source, retires || has_deal ? false : datasets::is_downloaded_car(state_, after.cid));
    if (has_source) // the gate has had it read
      return finding{};
    if (drops_file && !has_deal) {
      WEIR_TRY(const bool is_needed, has_content(after.cid, [](const content& c) {
                 return c.state != content_state::failed || !c.may_be_dropped;
               }));
      if (is_needed)
        return last_copy(name, "The local file is the last copy of the piece.");
    }
    const bool gives_up = after.contents != 0 && (retires || !has_deal);
    WEIR_TRY(const bool is_explained, gives_up ? are_contents_accounted_for(state_, *before) : result<bool>{true});
    if (!is_explained)
      return last_copy(name, "No removal or move of the piece's contents is recorded.");
    if (retires && has_deal) {
      const auto lives = [](const content& c) { return c.state != content_state::failed; };
      WEIR_TRY(const bool is_needed, has_content(after.cid, lives, true));
      if (is_needed)
        return last_copy(name, "A content needs the piece, whose deals would not be renewed.");
    }
    return finding{};
  }

  result<finding> check_deal(const mutation& m) {
    WEIR_TRY(const auto before, read<deal>(m.key));
    if (!before)
      return finding{};
    const auto& name = before->uuid.value;
    if (!m.value)
      return is_good(before->state) ? last_copy(name, "The record of a running deal cannot be deleted.") : finding{};
    WEIR_TRY(const auto after, records::decode<deal>(*m.value));
    if (after.state == before->state || is_reinstated(*before, after))
      return finding{};
    if (!(after.is_warm() ? is_reachable(before->state, after.state) : allowed(before->state, after.state)))
      return illegal_move(name, "deal", before->state, after.state);
    if (after.state != deal_state::expired || after.problem.code != errc::cancelled) // the node has not ended it
      return finding{};
    WEIR_TRY(const auto p, read_after<piece>(records::encode_key(after.piece)));
    WEIR_TRY(const bool has_other, has_active_deal(after.piece));
    if (has_other || (p && p->local))
      return finding{};
    WEIR_TRY(const bool is_needed, has_content(after.piece, [](const content& c) { return c.copies > 0 && !c.local; }));
    return is_needed ? last_copy(name, "The deal is the last copy of its piece.") : finding{};
  }

  /// Checks the members that the transaction does not write themselves. One of them stands for all, except where a rule
  /// depends on its entries. The preconditions exclude a member that joins or leaves meanwhile.
  result<finding> check_group(const mutation& m) {
    WEIR_TRY(const auto record, after_.find<records::content_group>(group_id{m.key}));
    const auto* after = record ? &record->value : nullptr;
    if (after && after->shared.local)
      return finding{};
    WEIR_TRY(const auto set, records::find_set(state_, group_id{m.key}));
    if (!set)
      return finding{};
    transaction_builder requirements;
    records::require_unchanged(requirements, *set);
    std::ranges::copy(requirements.look().preconditions, std::back_inserter(t_.preconditions));
    const bool checks_each = !after || after->shared.state == content_state::removed;
    WEIR_TRY(const auto members, members_to_check(*set, checks_each));
    for (const auto& id : members) {
      if (is_rewritten(id))
        continue;
      if (!after)
        return last_copy(id.value, "Only a group without members can be deleted.");
      WEIR_TRY(auto found, check_content(id));
      if (found || !checks_each)
        return found;
    }
    return finding{};
  }

  bool is_rewritten(const content_id& id) const { return after_.written(table_id::contents, id.value) != nullptr; }

  /// The sample is enough while the transaction treats all members alike.
  result<std::vector<content_id>> members_to_check(const content_set& set, bool needs_all) const {
    const auto is_of_content = [](const mutation& m) {
      return m.table == table_id::contents || m.table == table_id::placements;
    };
    if (needs_all || std::ranges::any_of(t_.mutations, is_of_content))
      return records::member_ids(state_, set, set.count);
    return std::vector{set.sample.id};
  }

  result<std::optional<content>> content_after(const content_id& id) const {
    WEIR_TRY(auto found, after_.find<content>(id));
    return found ? std::optional{std::move(found->value)} : std::nullopt;
  }

  result<finding> check_content(const content_id& id) {
    WEIR_TRY(const auto after, content_after(id));
    if (after && after->local)
      return finding{};
    if (after && after->state == content_state::removed)
      return check_removal(id);
    WEIR_TRY(const auto before, read<content>(id.value));
    if (!before || before->state == content_state::removed)
      return finding{};
    const auto& name = before->id.value;
    if (!after)
      return last_copy(name, "Only the record of a removed content can be deleted.");
    if (!before->local || (after->state == content_state::failed && after->may_be_dropped) || is_found_missing(name)
        || is_found_missing(records::set_key(*after)))
      return finding{};
    WEIR_TRY(const auto places, places_of(state_, before->id));
    const auto parts = places.readable();
    for (const auto& at : parts) {
      WEIR_TRY(const auto p, read<piece>(records::encode_key(at.piece)));
      WEIR_TRY(const bool has_copy, p && p->local ? result<bool>{true} : has_active_deal(at.piece));
      if (!has_copy)
        return last_copy(name, "The local blocks are the last copy of the content.");
    }
    return parts.empty() ? last_copy(name, "The content is in no piece.") : finding{};
  }

  /// The entries and versions that the transaction itself removes are checked as such.
  result<finding> check_removal(const content_id& id) {
    if (!unlinked_) {
      unlinked_.emplace();
      for (const auto& m : t_.mutations)
        if (!m.value && (m.table == table_id::content_entries || m.table == table_id::content_versions))
          unlinked_->insert(m.key);
    }
    const auto prefix = records::encode_prefix(id);
    if (const auto first = unlinked_->lower_bound(prefix); first != unlinked_->end() && first->starts_with(prefix))
      return finding{};
    WEIR_TRY(auto entries, collections::entries_of(state_, id));
    WEIR_TRY(const auto versions, collections::versions_of(state_, id));
    for (const auto& old : versions)
      entries.push_back(old.entry);
    const auto is_locked = [this](const auto& entry) { return is_binding(collections::lock_of(entry.headers), now_); };
    if (std::ranges::none_of(entries, is_locked))
      return finding{};
    return finding{invariant_violation{"lock-stays", id.value, "A locked version has this content."}};
  }

  static collection_entry entry_in(collection_entry entry) { return entry; }
  static collection_entry entry_in(const entry_version& version) { return version.entry; }

  template <class Record>
  result<finding> check_version(const mutation& m) {
    const auto key = records::decode_key<typename records::table_of<Record>::key_type>(m.key);
    WEIR_TRY(const bool can_lock, key ? has_object_lock(std::get<0>(*key)) : result<bool>{false});
    if (!can_lock)
      return finding{};
    WEIR_TRY(const auto record, read<Record>(m.key));
    if (!record)
      return finding{};
    const auto before = entry_in(*record);
    const auto lock = collections::lock_of(before.headers);
    if (!is_binding(lock, now_))
      return finding{};
    WEIR_CHECK(index_written_versions());
    const auto found = written_versions_->find(identity_of(before));
    const bool is_compliant = lock.mode == lock_mode::compliance && lock.retains(now_);
    if (found != written_versions_->end()
        && (!is_compliant || (found->second.mode == lock.mode && found->second.until >= lock.until)))
      return finding{};
    return finding{invariant_violation{"lock-stays", before.collection.value,
                                       "A locked version would be removed, or its lock shortened."}};
  }

  using version_identity = std::tuple<collection_id, std::string, std::string, cid>;
  static version_identity identity_of(const collection_entry& entry) {
    return {entry.collection, entry.path, collections::version_id_of(entry), entry.cid};
  }

  status index_written_versions() {
    if (written_versions_)
      return {};
    written_versions_.emplace();
    for (const auto& m : t_.mutations) {
      if (m.value && m.table == table_id::collection_entries) {
        WEIR_TRY(const auto entry, records::decode<collection_entry>(*m.value));
        (*written_versions_)[identity_of(entry)] = collections::lock_of(entry.headers);
      } else if (m.value && m.table == table_id::entry_versions) {
        WEIR_TRY(const auto version, records::decode<entry_version>(*m.value));
        (*written_versions_)[identity_of(version.entry)] = collections::lock_of(version.entry.headers);
      }
    }
    return {};
  }

  /// A transaction that changes entries also writes their collection's record, and so does a change of the policy.
  result<bool> has_object_lock(const collection_id& id) {
    if (id != last_collection_) {
      WEIR_TRY(const auto policy, collections::policy_of(state_, id));
      last_collection_ = id;
      last_has_object_lock_ = policy.object_lock;
    }
    return last_has_object_lock_;
  }

  /// After the transaction. A final warm copy that has passed the check of an early offload counts too, and
  /// so does a vault's where the data needs it.
  result<bool> has_active_deal(const cid& piece_id) {
    WEIR_TRY(const auto keys, state_.keys<records::piece_deals>(piece_id));
    for (const auto& [in, uuid] : keys) {
      WEIR_TRY(const auto d, read_after<deal>(records::encode_key(uuid)));
      if (d && (d->state == deal_state::active || (is_early_copy(*d) && !grade(*d).has(doubt::failed_check))))
        return true;
    }
    WEIR_TRY(const bool is_in_vaults, needs_vault(state_));
    WEIR_TRY(const auto files,
             is_in_vaults ? vaults::files_of_piece(state_, piece_id) : std::vector<vaults::stored_piece>{});
    for (const auto& file : files) {
      WEIR_TRY(const auto after,
               read_after<vaults::stored_piece>(records::table_of<vaults::stored_piece>::encoded_key(file)));
      if (after && after->is_named && !after->is_damaged)
        return true;
    }
    return false;
  }

  /// Whether a content that is not removed and matches is still placed in the piece after the transaction. A content
  /// that joins a piece writes the piece's record, so the contents need no preconditions.
  result<bool> has_content(const cid& piece_id, bool (*matches)(const content&), bool counts_moved = false) {
    const auto has_none = [&](const content_set& set, std::uint32_t part) -> result<bool> {
      if (part == old_part && !counts_moved)
        return true;
      WEIR_TRY(const auto members, members_to_check(set, false));
      for (const auto& id : members) {
        WEIR_TRY(const auto c, content_after(id));
        if (!c || c->state == content_state::removed || !matches(*c))
          continue;
        WEIR_TRY(const bool stays, stays_in(piece_id, id, counts_moved && c->copies > 0));
        if (stays)
          return false;
      }
      return true;
    };
    WEIR_TRY(const bool none, each_placed_set(state_, piece_id, has_none));
    return !none;
  }

  result<bool> stays_in(const cid& piece_id, const content_id& id, bool counts_old_place) const {
    WEIR_TRY(auto places, places_of(state_, id));
    places.parts.emplace_back().part = old_part;
    for (const auto& at : places.parts) {
      WEIR_TRY(const auto after, after_.find<placement>({id, at.part}));
      if (after && after->value.piece == piece_id && (at.part != old_part || counts_old_place))
        return true;
    }
    return false;
  }

  bool has_event(event_kind kind, const std::string& subject) const {
    return std::ranges::any_of(t_.events, [&](const event& e) { return e.kind == kind && e.subject == subject; });
  }

  /// Whether the transaction records that the content's blocks have vanished from the disk.
  bool is_found_missing(const std::string& subject) {
    if (!missing_) {
      missing_.emplace();
      for (const auto& e : t_.events)
        if (std::ranges::any_of(e.fields, [](const auto& f) { return f.first == "missing"; }))
          missing_->insert(e.subject);
    }
    return missing_->contains(subject);
  }

  const mutation* written(table_id table, const std::string& key) {
    if (written_.empty())
      for (const auto& m : t_.mutations)
        written_[{m.table, m.key}] = &m;
    const auto found = written_.find({table, key});
    return found == written_.end() ? nullptr : found->second;
  }

  /// Reads a record as it is before the transaction.
  template <class Record>
  result<std::optional<Record>> read(const std::string& key) {
    constexpr auto table = records::table_of<Record>::id;
    WEIR_TRY(const auto raw, state_.find_raw(table, key));
    precondition requirement{table, key, precondition::rule::absent, {}};
    std::optional<Record> found;
    if (raw) {
      WEIR_TRY(auto record, records::detail::read_stored<Record>(state_, key, raw->value, raw->rev));
      requirement = {table, key, precondition::rule::unchanged, record.rev};
      found = std::move(record.value);
    }
    if (required_.emplace(table, key).second)
      t_.preconditions.push_back(std::move(requirement));
    return found;
  }

  template <class Record>
  result<std::optional<Record>> read_after(const std::string& key) {
    const auto* const m = written(records::table_of<Record>::id, key);
    if (m == nullptr)
      return read<Record>(key);
    return m->value ? decode_some<Record>(*m->value) : std::optional<Record>{};
  }

  template <class Record>
  static result<std::optional<Record>> decode_some(std::string_view value) {
    WEIR_TRY(auto record, records::decode<Record>(value));
    return std::optional{std::move(record)};
  }

  const records::reader& state_;
  records::pending_contents after_;
  transaction& t_;
  unix_ms now_;
  std::set<std::pair<table_id, std::string>> required_;
  // These are filled on their first use.
  std::map<std::pair<table_id, std::string_view>, const mutation*> written_;
  std::optional<std::set<std::string_view>> unlinked_, missing_;
  std::optional<std::map<version_identity, collections::version_lock>> written_versions_;
  collection_id last_collection_;
  bool last_has_object_lock_ = false;
};

} // namespace

result<std::optional<invariant_violation>> check_invariants(const records::reader& state, transaction& t, unix_ms now) {
  return invariant_checker{state, t, now}.run();
}

} // namespace weir
