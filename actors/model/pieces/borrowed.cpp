#include "actors/model/pieces/borrowed.hpp"

namespace weir {

namespace {

constexpr const char* borrowed_table = "borrowed"; // content → nothing

} // namespace

status note_borrowed(records::record_store& records, const content_id& id, bool borrowed) {
  if (is_borrowed(records, id) == borrowed)
    return {};
  records::local_mutation row{borrowed_table, id.value, borrowed ? std::optional{std::string{}} : std::nullopt};
  return records.local_write({&row, 1}, borrowed ? records::durability::lazy : records::durability::synced);
}

status forget_borrowed(records::record_store& records, std::span<const content_id> ids) {
  std::vector<records::local_mutation> rows;
  rows.reserve(ids.size());
  for (const auto& id : ids)
    rows.push_back({borrowed_table, id.value, std::nullopt});
  return rows.empty() ? status{} : records.local_write(rows, records::durability::synced);
}

bool is_borrowed(const records::record_store& records, const content_id& id) {
  auto found = records.local_find(borrowed_table, id.value);
  return found && *found;
}

std::vector<content_id> all_borrowed(const records::record_store& records) {
  std::vector<content_id> all;
  (void)records.local_scan(borrowed_table, {}, [&](std::string_view id, std::string_view) {
    all.emplace_back(std::string{id});
    return true;
  });
  return all;
}

} // namespace weir
