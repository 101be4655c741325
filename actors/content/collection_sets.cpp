#include "actors/content/collection_sets.hpp"

#include "actors/content/entry_content.hpp"

namespace weir {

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
