#include "actors/model/contents/old_place.hpp"

#include "actors/model/contents/placed_sets.hpp"

namespace weir {

std::vector<placement> content_places::readable() const {
  return parts.empty() && old ? std::vector{*old} : parts;
}

result<content_places> places_of(const records::reader& state, const content_id& id) {
  content_places found;
  WEIR_CHECK(state.each<placement>(
      [&](const records::stored<placement>& p) {
        if (p.value.part == old_part)
          found.old = p.value;
        else
          found.parts.push_back(p.value);
      },
      {records::encode_prefix(id), {}}));
  return found;
}

result<bool> awaits_packing(const records::reader& state, const content& c) {
  if (c.state < content_state::packed)
    return true;
  if (c.state > content_state::degraded)
    return false;
  WEIR_TRY(auto places, places_of(state, c.id));
  return places.parts.empty();
}

status each_waiting(const records::reader& state, const std::function<status(const content&)>& visit) {
  return each_waiting_set(state, [&](const content_set& set) -> status {
    WEIR_TRY(const auto members, records::members_of(state, set, set.count));
    for (const auto& member : members)
      WEIR_CHECK(visit(member.value));
    return {};
  });
}

} // namespace weir
