#include "storage/records/engine/share_counter.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/groups/usage_rows.hpp"

namespace weir::records {

namespace count_rows {

namespace {

/// An entry or an old version that refers to a content: its row in `content_entries` or `content_versions`, without the
/// content's id. What remains is the key of the entry or the version.
using reference_key = std::pair<table_id, std::string>;

enum class reference_kind : std::uint8_t { none, owning, borrowing };

struct reference {
  reference_kind before = reference_kind::none, after = reference_kind::none;
};

using references = std::map<reference_key, reference>;

/// The fields of a content that the counts depend on. A missing content counts as a loose, empty one.
struct counted_content {
  group_id group;
  std::uint64_t dag_size = 0;

  static counted_content of(std::string_view key, std::optional<std::string_view> row) {
    if (!row)
      return {};
    auto record = decode_content_row(key, *row);
    return record ? counted_content{std::move(record->group), record->dag_size} : counted_content{};
  }
  friend bool operator==(const counted_content&, const counted_content&) = default;
};

/// Nothing for a delete marker, and for a row that cannot be decoded, which has no index row either.
std::optional<collection_entry> entry_in_row(table_id index, std::string_view row) {
  if (index == content_entries::id) {
    auto entry = decode<collection_entry>(row);
    return entry ? std::optional{*std::move(entry)} : std::nullopt;
  }
  auto old = decode<entry_version>(row);
  return old && !old->delete_marker ? std::optional{std::move(old->entry)} : std::nullopt;
}

reference_kind reference_kind_of(const collection_entry& entry) {
  return entry.owns_content ? reference_kind::owning : reference_kind::borrowing;
}

collection_id collection_in_key(std::string_view key) {
  return collection_id{detail::take_escaped(key).value_or("")};
}

/// For each content that is affected, subtracts what its references counted before and adds what they count after.
class share_counter {
public:
  share_counter(const reader& state, progress reached) : state_{state}, reached_{std::move(reached)} {}

  void add_change(const record_changes::change& c) {
    const auto& m = *c.last;
    if (m.table == table_id::contents && !c.is_fresh())
      affected_.try_emplace(content_id{m.key});
    if (m.table != table_id::collection_entries && m.table != table_id::entry_versions)
      return;
    const auto index = m.table == table_id::collection_entries ? content_entries::id : content_versions::id;
    for (const auto& [row, side] : {std::pair{&c.before, &reference::before}, std::pair{&m.value, &reference::after}})
      if (const auto entry = *row ? entry_in_row(index, **row) : std::nullopt;
          entry && (reached_.is_complete || reached_.covers(index, encode_prefix(entry->content) + m.key)))
        affected_[entry->content][{index, m.key}].*side = reference_kind_of(*entry);
  }

  /// Adds a stored row that the progress does not cover yet.
  status add_uncounted(table_id table, std::string_view key, std::string_view row) {
    if (table == table_id::entry_versions) {
      const auto old = decode<entry_version>(row);
      return old ? count_null_version(state_, null_versions_, *old, 1) : status{};
    }
    const content_id id{detail::take_escaped(key).value_or("")};
    const reference_key found{table, key};
    WEIR_TRY(affected_[id][found].after, stored_kind(found));
    return {};
  }

  result<std::vector<mutation>> finish(const record_changes& changes) {
    for (auto& [id, changed] : affected_)
      WEIR_CHECK(recount(id, std::move(changed), changes.find(table_id::contents, id.value)));
    std::vector<mutation> rows;
    shares_.write_to(rows);
    names_.write_to(rows);
    null_versions_.write_to(rows);
    return rows;
  }

private:
  status recount(const content_id& id, references known, const record_changes::change* written) {
    counted_content before, after;
    if (written != nullptr) {
      before = counted_content::of(id.value, written->before);
      after = counted_content::of(id.value, written->last->value);
    } else {
      WEIR_TRY(const auto row, state_.find_raw(table_id::contents, id.value));
      before = after = row ? counted_content::of(id.value, row->value) : counted_content{};
    }
    if (before == after && known.empty())
      return {};
    if (written == nullptr || !written->is_fresh())
      WEIR_CHECK(before == after ? add_samples(id, known) : add_all(id, before.group, known));
    WEIR_CHECK(count(id, before, known, -1));
    return count(id, after, known, 1);
  }

  /// Adds every unchanged reference of a content that moves. The counts of its group tell which reads are needless.
  status add_all(const content_id& id, const group_id& group, references& known) {
    if (known.empty() && has_one_file_per_member(group)) {
      known[{content_entries::id, encode_prefix(last_collection_)}] = {reference_kind::owning, reference_kind::owning};
      return {};
    }
    group_names possible{1, 1, 1, 1};
    if (!group.value.empty()) {
      WEIR_TRY(possible, read_row<group_names>(state_, names_key(group)));
    }
    std::vector<reference_key> found;
    if (possible.entries != 0)
      WEIR_CHECK(find_unchanged(content_entries::id, id, {}, known, SIZE_MAX, found));
    if (possible.versions != 0)
      WEIR_CHECK(find_unchanged(content_versions::id, id, {}, known, SIZE_MAX, found));
    for (auto& key : found) {
      WEIR_TRY(const auto kind, possible.borrowed != 0 ? stored_kind(key) : reference_kind::owning);
      last_collection_ = collection_in_key(key.second);
      known[std::move(key)] = {kind, kind};
    }
    return {};
  }

  /// Whether the only reference of each member is a file in `last_collection_` that owns it. That is the usual case
  /// when a batch is packed, and the path does not matter to the counts.
  bool has_one_file_per_member(const group_id& group) {
    if (group.value.empty() || last_collection_.value.empty() || !reached_.is_complete)
      return false;
    const auto [known, is_new] = is_uniform_.try_emplace(shares_prefix(last_collection_) + share_suffix(group, {}));
    if (is_new) {
      const auto share = read_row<collection_share>(state_, known->first);
      const auto names = read_row<group_names>(state_, names_key(group));
      const auto totals = read_row<group_totals>(state_, totals_key(group));
      known->second = share && names && totals && totals->count != 0 && names->versions == 0 && names->borrowed == 0
                      && names->named == totals->count && names->entries == totals->count
                      && share->files == totals->count;
    }
    return known->second;
  }

  /// The unchanged references of a content that stays cancel out, except in the counts of distinct contents. One of
  /// them for each affected collection is enough for those, however many paths the content has.
  status add_samples(const content_id& id, references& known) {
    std::vector<reference_key> found;
    WEIR_CHECK(find_unchanged(content_entries::id, id, {}, known, 1, found));
    if (found.empty()) {
      WEIR_CHECK(find_unchanged(content_versions::id, id, {}, known, 1, found));
    } else {
      std::string previous;
      for (const auto& each : known)
        if (const auto within = encode_prefix(collection_in_key(each.first.second));
            std::exchange(previous, within) != within)
          WEIR_CHECK(find_unchanged(content_entries::id, id, within, known, 1, found));
    }
    for (auto& key : found)
      known[std::move(key)] = {reference_kind::owning, reference_kind::owning};
    return {};
  }

  status find_unchanged(table_id index, const content_id& id, const std::string& within, const references& known,
                        std::size_t limit, std::vector<reference_key>& found) const {
    const auto prefix = encode_prefix(id);
    return state_.scan_raw(index, {prefix + within, {}}, [&](std::string_view row, std::string_view, revision) {
      if (!reached_.covers(index, row))
        return false;
      reference_key key{index, row.substr(prefix.size())};
      if (known.contains(key))
        return true;
      found.push_back(std::move(key));
      return --limit != 0;
    });
  }

  result<reference_kind> stored_kind(const reference_key& key) const {
    const auto table = key.first == content_entries::id ? table_id::collection_entries : table_id::entry_versions;
    WEIR_TRY(const auto row, state_.find_raw(table, key.second));
    const auto entry = row ? entry_in_row(key.first, row->value) : std::nullopt;
    return entry ? reference_kind_of(*entry) : reference_kind::none;
  }

  /// Subtracts the references from before the transaction for a negative `sign`, and otherwise adds those after it.
  status count(const content_id& id, const counted_content& target, const references& known, int sign) {
    using usage_rows::adjust;
    group_names own;
    const collection_share* previous = nullptr;
    for (const auto& [key, each] : known) {
      const auto kind = sign < 0 ? each.before : each.after;
      if (kind == reference_kind::none)
        continue;
      const bool is_entry = key.first == content_entries::id;
      ++(is_entry ? own.entries : own.versions);
      own.borrowed += kind == reference_kind::borrowing ? 1 : 0;
      const auto row_key = shares_prefix(collection_in_key(key.second)).append(share_suffix(target.group, id));
      WEIR_TRY(auto* share, shares_.at(state_, row_key));
      adjust(is_entry ? share->entries : share->versions, sign);
      if (is_entry && !key.second.ends_with('/'))
        adjust(share->files, sign);
      if (is_entry && std::exchange(previous, share) != share) {
        adjust(share->contents, sign);
        adjust(share->dag_size, sign, target.dag_size);
      }
    }
    if (target.group.value.empty() || own.entries + own.versions == 0)
      return {};
    WEIR_TRY(auto* names, names_.at(state_, names_key(target.group)));
    adjust(names->named, sign);
    adjust(names->entries, sign, own.entries);
    adjust(names->versions, sign, own.versions);
    adjust(names->borrowed, sign, own.borrowed);
    return {};
  }

  const reader& state_;
  progress reached_;
  std::map<content_id, references> affected_;
  collection_id last_collection_;          ///< of the last reference that `add_all` has read
  std::map<std::string, bool> is_uniform_; ///< results of `has_one_file_per_member`, by the key of the share
  changed_rows<collection_share> shares_;
  changed_rows<group_names> names_;
  changed_rows<null_versions> null_versions_;
};

} // namespace

} // namespace count_rows

result<std::vector<mutation>> derive_share_rows(const reader& before, const record_changes& changes) {
  WEIR_TRY(auto reached, count_rows::read_row<count_rows::progress>(before, count_rows::progress::key));
  if (reached.has_failed)
    return std::vector<mutation>{};
  count_rows::share_counter counter{before, std::move(reached)};
  for (const auto& c : changes.all())
    counter.add_change(c);
  return counter.finish(changes);
}

result<std::vector<mutation>> count_next_shares(const reader& state, std::size_t limit) {
  WEIR_TRY(auto reached, count_rows::read_row<count_rows::progress>(state, count_rows::progress::key));
  if (reached.is_complete || reached.has_failed)
    return std::vector<mutation>{};
  count_rows::share_counter counter{state, reached};
  status added;
  for (const auto table : {table_id::content_entries, table_id::entry_versions, table_id::content_versions}) {
    const std::string first{static_cast<char>(table)};
    if (limit == 0 || reached.position.substr(0, 1) > first)
      continue;
    const scan_range rest{{}, std::max(reached.position, first).substr(1)};
    WEIR_CHECK(state.scan_raw(table, rest, [&](std::string_view key, std::string_view row, revision) {
      added = counter.add_uncounted(table, key, row);
      reached.position.assign(first).append(key);
      return added.ok() && --limit != 0;
    }));
    if (!added)
      return added.error();
  }
  WEIR_TRY(auto rows, counter.finish({}));
  rows.push_back(
      {table_id::usage, count_rows::progress::key, encode(limit == 0 ? reached : count_rows::progress{{}, true})});
  return rows;
}

} // namespace weir::records
