#include "storage/records/transaction_builder.hpp"

#include "storage/records/group_tables.hpp"

namespace weir::records {

transaction_builder& transaction_builder::mutate(table_id table, std::string key, std::optional<std::string> value,
                                                 bool fresh) {
  constexpr std::size_t usual = 8;
  if (made_.mutations.empty())
    made_.mutations.reserve(usual);
  if (auto* known = fresh ? nullptr : find(table, key))
    known->value = std::move(value);
  else
    made_.mutations.push_back({table, std::move(key), std::move(value), fresh});
  return *this;
}

void transaction_builder::replace_index_keys(const index_keys& had, const index_keys& wanted) {
  for (const auto& entry : had)
    if (std::ranges::find(wanted, entry) == wanted.end())
      mutate(entry.first, entry.second, std::nullopt);
  for (const auto& entry : wanted)
    if (std::ranges::find(had, entry) == had.end())
      mutate(entry.first, entry.second, std::string{});
}

transaction_builder& transaction_builder::write_content(const content& record, const content* before) {
  const bool was_member = before != nullptr && !before->group.value.empty();
  const bool stays = was_member && record.group == before->group && same_shared_part(record, *before);
  if (was_member)
    mutate(table_id::group_edits, before->group.value, std::string{});
  auto after = record;
  if (!stays)
    after.group = {};
  replace_index_keys(before != nullptr ? index_of(*before) : index_keys{}, index_of(after));
  return mutate(table_id::contents, after.id.value, stays ? encode_member_row(after, after.group) : encode(after));
}

/// Most transactions are small: places are only kept for larger ones.
mutation* transaction_builder::find(table_id table, const std::string& key) {
  constexpr std::size_t few = 16;
  auto& all = made_.mutations;
  if (all.size() <= few) {
    auto at = std::ranges::find_if(all, [&](const mutation& m) { return m.table == table && m.key == key; });
    return at == all.end() ? nullptr : &*at;
  }
  for (auto next = places_.size(); next < all.size(); ++next)
    places_.emplace(place_of(all[next].table, all[next].key), next);
  auto at = places_.find(place_of(table, key));
  return at == places_.end() ? nullptr : &all[at->second];
}

} // namespace weir::records
