#include "storage/records/tombstones.hpp"

#include "storage/hash/digest.hpp"

#include <map>
#include <set>

namespace weir::records {

namespace {

constexpr std::string_view tombstone_prefix = "erased/";

std::string tombstone_key(table_id table, std::string_view key) {
  return std::string{tombstone_prefix} + static_cast<char>(table) + std::string{as_text(sha2_256(as_bytes(key)))};
}

bool is_tombstone(const mutation& m) {
  return m.table == table_id::cluster_state && m.key.size() > tombstone_prefix.size()
         && m.key.starts_with(tombstone_prefix);
}

table_id tombstone_table(const mutation& m) {
  return static_cast<table_id>(m.key[tombstone_prefix.size()]);
}

} // namespace

mutation tombstone_of(const mutation& deletion) {
  return {table_id::cluster_state, tombstone_key(deletion.table, deletion.key), std::nullopt};
}

status resolve_tombstones(const reader& state, std::vector<committed>& entries) {
  std::map<std::string, std::string> keys; // by the key of the tombstone; empty until the record is found
  std::set<table_id> tables;
  for (const auto& entry : entries)
    for (const auto& m : entry.mutations)
      if (is_tombstone(m)) {
        keys.try_emplace(m.key);
        tables.insert(tombstone_table(m));
      }
  auto match = [&](table_id table, std::string_view key) {
    if (const auto found = keys.find(tombstone_key(table, key)); found != keys.end())
      found->second = key;
    return true;
  };
  for (const auto table : tables)
    WEIR_CHECK(state.scan_raw(table, {}, [&](auto key, auto, auto) { return match(table, key); }));
  for (auto& entry : entries) {
    std::vector<mutation> deletions;
    for (const auto& m : entry.mutations)
      if (m.value && tables.contains(m.table))
        match(m.table, m.key);
      else if (is_tombstone(m) && !keys[m.key].empty())
        deletions.push_back({tombstone_table(m), keys[m.key], std::nullopt});
    entry.mutations.insert(entry.mutations.begin(), deletions.begin(), deletions.end());
  }
  return {};
}

} // namespace weir::records
