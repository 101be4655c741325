#include "actors/catalog/old_place.hpp"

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
  std::vector<bucket_id> buckets{bucket_id{}};
  WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& b) {
    if (b.value.state != bucket_state::complete)
      buckets.push_back(b.value.id);
  }));
  for (auto& id : buckets) {
    WEIR_TRY(auto keys, state.keys<records::bucket_contents>(id));
    for (auto& key : keys) {
      WEIR_TRY(auto c, state.get<content>(std::get<1>(key)));
      WEIR_CHECK(visit(c.value));
    }
  }
  return {};
}

} // namespace weir
