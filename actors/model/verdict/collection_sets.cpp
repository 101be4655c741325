#include "actors/model/verdict/collection_sets.hpp"

#include "actors/model/contents/entry_content.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/version_tables.hpp"

#include <set>

namespace weir {

namespace {

status visit_if_only_old(const records::reader& state, const collection_id& id, const content_id& member,
                         const old_contents_visitor& visit) {
  WEIR_TRY(const auto current, state.keys<records::content_entries>(member, id));
  if (!current.empty())
    return {};
  WEIR_TRY(const auto old, state.keys<records::content_versions>(member, id));
  WEIR_TRY(const auto record, content_of_entry(state, member));
  return old.empty() ? status{} : visit(record, 1, record.dag_size);
}

/// The counts are enough if the collection has every member of the group.
status visit_old_share(const records::reader& state, const collection_id& id, const records::collection_share& share,
                       const old_contents_visitor& visit) {
  namespace rows = records::count_rows;
  if (share.group.value.empty())
    return visit_if_only_old(state, id, share.content, visit);
  WEIR_TRY(const auto set, records::find_set(state, share.group));
  if (!set || set->count == share.contents)
    return {};
  WEIR_TRY(const auto names, rows::read_row<rows::group_names>(state, rows::names_key(share.group)));
  if (names.named == set->count && names.entries == share.entries && names.versions == share.versions)
    return visit(set->sample, set->count - share.contents, set->dag_size - share.dag_size);
  WEIR_TRY(const auto members, records::member_ids(state, *set));
  for (const auto& member : members)
    WEIR_CHECK(visit_if_only_old(state, id, member, visit));
  return {};
}

} // namespace

status each_old_content(const records::reader& state, const collection_id& id, const std::string& path,
                        const old_contents_visitor& visit) {
  if (path.empty())
    return records::each_collection_share(state, id, [&](const records::collection_share& share) -> result<bool> {
      if (share.versions != 0)
        WEIR_CHECK(visit_old_share(state, id, share, visit));
      return true;
    });
  std::set<content_id> found;
  const auto add = [&, folder = path + "/"](const records::stored<entry_version>& old) {
    if (const auto& entry = old.value.entry;
        !old.value.delete_marker && (entry.path == path || entry.path.starts_with(folder)))
      found.insert(entry.content);
  };
  WEIR_CHECK(state.each<entry_version>(add, {records::encode_prefix(id) + path, {}}));
  for (const auto& each : found)
    WEIR_CHECK(visit_if_only_old(state, id, each, visit));
  return {};
}

status each_entry_set(
    const records::reader& state, const collection_id& id,
    const std::function<result<bool>(const records::content_set&, const records::collection_share&)>& visit) {
  return records::each_collection_share(state, id, [&](const records::collection_share& share) -> result<bool> {
    if (share.entries == 0)
      return true;
    if (share.group.value.empty()) {
      WEIR_TRY(auto record, content_of_entry(state, share.content));
      return visit(records::loose_set({std::move(record), share.rev}), share);
    }
    WEIR_TRY(const auto set, records::find_set(state, share.group));
    if (!set)
      return fail(errc::corrupt, "A collection's counts name a group without members. Run `weir store check`.",
                  id.value);
    return visit(*set, share);
  });
}

status each_entry_in_set(const records::reader& state, const collection_id& id, const records::content_set& set,
                         const std::function<result<bool>(const collection_entry&)>& visit) {
  constexpr std::size_t page = 64;
  for (content_id after;;) {
    WEIR_TRY(const auto members, records::member_ids(state, set, page, after));
    for (const auto& member : members) {
      WEIR_TRY(const auto keys, state.keys<records::content_entries>(member, id));
      for (const auto& key : keys) {
        WEIR_TRY(const auto entry, state.get<collection_entry>({id, std::get<2>(key)}));
        WEIR_TRY(const bool goes_on, visit(entry.value));
        if (!goes_on)
          return {};
      }
    }
    if (members.size() < page)
      return {};
    after = members.back();
  }
}

} // namespace weir
