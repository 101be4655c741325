#include "actors/model/pieces/plain_copies.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/deal_records.hpp"

#include <algorithm>
#include <set>

namespace weir {

status plain_copies::add_piece(const records::reader& state, const cid& piece) {
  WEIR_TRY(const auto all, deals_of_piece(state, piece));
  for (const auto& d : all)
    if (is_good(d.state)) {
      ++deals;
      until = std::max(until, d.end);
    }
  return {};
}

result<plain_copies> plain_copies_of(const records::reader& state, const content& c) {
  std::set<cid> pieces;
  std::set<group_id> groups;
  WEIR_CHECK(each_with_cid(state, c.cid, [&](const records::stored<content>& twin) -> result<bool> {
    const auto& group = twin.value.group;
    if (twin.value.owner != c.owner || (!group.value.empty() && !groups.insert(group).second))
      return true;
    WEIR_TRY(const auto places, places_of(state, twin.value.id));
    for (const auto& at : places.parts)
      pieces.insert(at.piece);
    if (places.old)
      pieces.insert(places.old->piece);
    return true;
  }));
  plain_copies found;
  for (const auto& id : pieces) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (p && !p->value.encrypted)
      WEIR_CHECK(found.add_piece(state, id));
  }
  return found;
}

} // namespace weir
