#include "storage/records/derived_indexes.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>

namespace weir::records {

namespace {

using row_indexer = index_keys (*)(std::string_view key, std::string_view row);

template <class Record>
index_keys index_record_row(std::string_view, std::string_view row) {
  const auto record = decode<Record>(row);
  return record ? index_of(*record) : index_keys{};
}

index_keys index_content_row(std::string_view key, std::string_view row) {
  const auto record = decode_content_row(key, row);
  return record ? index_of(*record) : index_keys{};
}

row_indexer indexer_of(table_id table) {
  switch (table) {
  case table_id::contents:
    return index_content_row;
  case table_id::content_groups:
    return index_record_row<content_group>;
  case table_id::placements:
    return index_record_row<placement>;
  case table_id::deals:
    return index_record_row<deal>;
  case table_id::collection_entries:
    return index_record_row<collection_entry>;
  case table_id::entry_versions:
    return index_record_row<entry_version>;
  case table_id::ffs_jobs:
    return index_record_row<ffs::job>;
  case table_id::ffs_cids:
    return index_record_row<ffs::cid_entry>;
  default:
    return nullptr;
  }
}

std::pair<table_id, std::string_view> changed_place(const record_changes::change& c) {
  return {c.last->table, c.last->key};
}

/// The key of the placed content. Empty unless it is the first part, which is the only one that a member has.
std::string content_of_first_part(std::string_view key) {
  auto parts = decode_key<placement_key>(key);
  return parts && std::get<1>(*parts) == 0 ? std::move(std::get<0>(*parts).value) : std::string{};
}

class index_deriver {
public:
  index_deriver(const reader& before, const record_changes& changes) : before_{before}, changes_{changes} {}

  result<std::vector<mutation>> run() {
    for (const auto& c : changes_.all()) {
      const auto& m = *c.last;
      if (m.table == table_id::placements)
        WEIR_CHECK(add_placement(m.key, c.before, m.value));
      else if (c.before != m.value)
        add_difference(keys_of(m.table, m.key, c.before), keys_of(m.table, m.key, m.value));
      if (m.table == table_id::contents && !c.is_fresh() && is_member(c.before) != is_member(m.value))
        WEIR_CHECK(add_unchanged_placement(m.key));
    }
    return std::move(rows_);
  }

private:
  using row = std::optional<std::string>;

  static bool is_member(const row& content_row) { return content_row && !group_of_row(*content_row).empty(); }

  static index_keys keys_of(table_id table, std::string_view key, const row& value) {
    return value ? index_of_row(table, key, *value) : index_keys{};
  }

  void add_difference(const index_keys& had, index_keys wanted) {
    for (const auto& key : had)
      if (std::erase(wanted, key) == 0)
        rows_.push_back({key.first, key.second, std::nullopt});
    for (auto& [table, key] : wanted)
      rows_.push_back({table, std::move(key), std::string{}});
  }

  /// Before and after the transaction.
  result<std::pair<bool, bool>> places_a_member(std::string_view key) const {
    if (const auto* changed = changes_.find(table_id::contents, content_of_first_part(key)))
      return std::pair{is_member(changed->before), is_member(changed->last->value)};
    WEIR_TRY(const bool stays_member, is_placement_of_member(before_, key));
    return std::pair{stays_member, stays_member};
  }

  status add_placement(std::string_view key, const row& before, const row& after) {
    WEIR_TRY(const auto member, places_a_member(key));
    add_difference(member.first ? index_keys{} : keys_of(table_id::placements, key, before),
                   member.second ? index_keys{} : keys_of(table_id::placements, key, after));
    return {};
  }

  status add_unchanged_placement(const std::string& content_key) {
    const auto key = encode_key(placement_key{content_id{content_key}, 0});
    if (changes_.find(table_id::placements, key) != nullptr)
      return {};
    WEIR_TRY(const auto found, before_.find_raw(table_id::placements, key));
    return found ? add_placement(key, found->value, found->value) : status{};
  }

  const reader& before_;
  const record_changes& changes_;
  std::vector<mutation> rows_;
};

} // namespace

bool is_index(table_id table) {
  return std::ranges::find(index_tables, table) != index_tables.end();
}

bool is_indexed(table_id table) {
  return indexer_of(table) != nullptr;
}

void drop_index_rows(std::vector<mutation>& mutations) {
  if (std::ranges::any_of(mutations, is_indexed, &mutation::table))
    std::erase_if(mutations, [](const mutation& m) { return is_index(m.table) && (!m.value || m.value->empty()); });
}

index_keys index_of_row(table_id table, std::string_view key, std::string_view row) {
  const auto indexer = indexer_of(table);
  return indexer != nullptr ? indexer(key, row) : index_keys{};
}

result<bool> is_placement_of_member(const reader& state, std::string_view key) {
  WEIR_TRY(const auto found, state.find_raw(table_id::contents, content_of_first_part(key)));
  return found && !group_of_row(found->value).empty();
}

result<record_changes> record_changes::read(const reader& before, std::span<const mutation> mutations) {
  std::vector<const mutation*> sorted;
  for (const auto& m : mutations)
    if (is_indexed(m.table))
      sorted.push_back(&m);
  std::ranges::stable_sort(sorted, {}, [](const mutation* m) { return std::tie(m->table, m->key); });
  record_changes found;
  auto& all = found.changes_;
  all.reserve(sorted.size());
  for (const auto* m : sorted) {
    if (!all.empty() && all.back().last->table == m->table && all.back().last->key == m->key) {
      all.back().last = m;
      continue;
    }
    WEIR_TRY(auto row, before.find_raw(m->table, m->key));
    all.push_back({m, row ? std::optional{std::move(row->value)} : std::nullopt});
  }
  return found;
}

const record_changes::change* record_changes::find(table_id table, std::string_view key) const {
  const std::pair place{table, key};
  const auto found = std::ranges::lower_bound(changes_, place, {}, changed_place);
  return found != changes_.end() && changed_place(*found) == place ? &*found : nullptr;
}

result<std::vector<mutation>> derive_index_rows(const reader& before, const record_changes& changes) {
  return index_deriver{before, changes}.run();
}

result<std::vector<mutation>> derive_index_rows(const reader& before, std::span<const mutation> mutations) {
  WEIR_TRY(const auto changes, record_changes::read(before, mutations));
  return derive_index_rows(before, changes);
}

} // namespace weir::records
