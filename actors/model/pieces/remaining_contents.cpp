#include "actors/model/pieces/remaining_contents.hpp"

#include "actors/model/contents/old_place.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

result<remaining_contents> remaining_in(const records::reader& state, const cid& piece,
                                        const std::set<content_id>& leaving) {
  remaining_contents found;
  WEIR_CHECK(records::each_set_of_piece(state, piece, [&](records::content_set set) -> result<bool> {
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    if (std::ranges::count(places.parts, piece, &placement::piece) == 0)
      return true;
    WEIR_TRY(auto ids, records::member_ids(state, set));
    std::erase_if(ids, [&leaving](const content_id& id) { return leaving.contains(id); });
    found.count += static_cast<std::uint32_t>(ids.size());
    if (!ids.empty())
      found.samples.push_back(std::move(set.sample));
    return true;
  }));
  return found;
}

} // namespace weir
