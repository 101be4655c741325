#include "actors/store/pieces/content_names.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "storage/records/prefix_scan.hpp"

#include <algorithm>
#include <numeric>

namespace weir {

namespace {

/// The delete marker that hides the path of an old version, if there is one.
result<std::optional<entry_version>> marker_over(const records::reader& state, const collection_entry& old) {
  std::optional<entry_version> marker;
  WEIR_TRY(const auto current, state.find<collection_entry>({old.collection, old.path}));
  const auto take_newest = [&marker](stored<entry_version> newest) {
    if (newest.value.delete_marker)
      marker = std::move(newest.value);
    return false;
  };
  if (!current)
    WEIR_CHECK(state.each<entry_version>(take_newest, {records::encode_prefix(old.collection, old.path), {}}));
  return marker;
}

} // namespace

status each_name_of(const records::reader& state, const content_id& id, const indexed_names& names,
                    const std::function<result<bool>(const encrypted::listed_name&)>& visit) {
  if (names.first.empty())
    return {};
  using entry_key = records::table_of<collection_entry>::key_type;
  if (const auto key = names.is_one_entry ? records::decode_key<entry_key>(names.first) : std::nullopt) {
    WEIR_TRY(auto entry, state.get<collection_entry>(*key));
    WEIR_CHECK(visit({std::move(entry.value)}));
    return {};
  }
  WEIR_TRY(const auto entries, state.keys<records::content_entries>(id));
  for (const auto& [of, parent, path] : entries) {
    WEIR_TRY(auto entry, state.get<collection_entry>({parent, path}));
    WEIR_TRY(const bool goes_on, visit({std::move(entry.value)}));
    if (!goes_on)
      return {};
  }
  WEIR_TRY(const auto versions, state.keys<records::content_versions>(id));
  for (const auto& [of, parent, path, number] : versions) {
    WEIR_TRY(const auto old, state.get<entry_version>({parent, path, number}));
    WEIR_TRY(const auto marker, marker_over(state, old.value.entry));
    WEIR_TRY(bool goes_on, visit(old.value));
    if (goes_on && marker) {
      WEIR_TRY(goes_on, visit(*marker));
    }
    if (!goes_on)
      return {};
  }
  return {};
}

result<std::string> listed_collection_line(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto found, state.get<collection>(id));
  WEIR_TRY(auto policy, collections::policy_of(state, id));
  return encrypted::name_list_line(encrypted::listed_collection{std::move(found.value), std::move(policy)});
}

result<std::vector<indexed_names>> find_names(const records::reader& state, std::span<const content_id> ids) {
  std::vector<std::size_t> order(ids.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, {}, [&](std::size_t i) { return std::string_view{ids[i].value}; });
  const auto prefix = [&](std::size_t i) { return records::encode_prefix(ids[order[i]]); };
  std::vector<indexed_names> found(ids.size());
  for (const auto table : {records::content_entries::id, records::content_versions::id}) {
    const auto scan = [&](const records::scan_range& range, const auto& visit) {
      return state.scan_raw(table, range, [&](std::string_view key, std::string_view, revision) { return visit(key); });
    };
    WEIR_CHECK(records::scan_prefixes(scan, {order.size(), prefix}, [&](std::size_t i, std::string_view key) {
      auto& names = found[order[i]];
      names.is_one_entry = names.first.empty() && table == records::content_entries::id;
      if (names.first.empty())
        names.first = key.substr(prefix(i).size());
      return names.is_one_entry ? records::scan_step::next_key : records::scan_step::next_prefix;
    }));
  }
  return found;
}

} // namespace weir
