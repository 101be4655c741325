#include "actors/buckets/twins.hpp"

#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/pieces/leaving_contents.hpp"

namespace weir {

using records::fact;

/// A piece of it is neither whole here nor with a provider. What has terms of its own is its job's.
result<bool> lost_twins::is_lost(const content& c) const {
  if (c.state < content_state::packed || c.state > content_state::degraded || c.terms.own)
    return false;
  result<bool> lost = false;
  WEIR_CHECK(state_.each<placement>(
      [&](const stored<placement>& at) {
        auto p = state_.get<piece>(at.value.piece);
        lost = p ? is_with_nobody(state_, at.value.piece) : result<bool>{p.error()};
        if (lost && *lost)
          lost = !built_.contains(at.value.piece) && (!p->value.local || p->value.problem.code == errc::corrupt);
        return lost && !*lost;
      },
      {records::encode_prefix(c.id), {}}));
  return lost;
}

status lost_twins::move_out(const content& c) {
  return state_.each<placement>(
      [&](const stored<placement>& at) {
        made_.remove(at);
        left_[at.value.piece].insert(c.id);
      },
      {records::encode_prefix(c.id), {}});
}

result<std::vector<content_id>> lost_twins::take_twins_of(const content& c, const cid& new_piece) {
  std::vector<content_id> taken;
  std::set<group_id> intact;
  WEIR_CHECK(each_with_cid(state_, c.cid, [&](const stored<content>& found) -> result<bool> {
    const auto& twin = found.value;
    if (twin.id == c.id || needs_encryption(twin) != needs_encryption(c) || intact.contains(twin.group))
      return true;
    WEIR_TRY(const bool lost, is_lost(twin));
    if (lost) {
      WEIR_CHECK(move_out(twin));
      made_.must_be_unchanged(found);
      made_.say(event_kind::content_packed, twin.id.value, twin.owner, {fact("piece", new_piece)});
      taken.push_back(twin.id);
    } else if (!twin.group.value.empty()) {
      intact.insert(twin.group);
    }
    return true;
  }));
  return taken;
}

status lost_twins::follow(const content& c, const placement& at) {
  if (c.terms.own)
    return {};
  const auto [known, is_first] = followed_.try_emplace({c.cid, needs_encryption(c)}, followed{c.id, {}});
  if (is_first) {
    WEIR_TRY(known->second.twins, take_twins_of(c, at.piece));
  }
  if (known->second.first != c.id)
    return {};
  for (const auto& id : known->second.twins) {
    auto place = at;
    place.content = id;
    made_.put(place, static_cast<const placement*>(nullptr));
  }
  return {};
}

status lost_twins::leave() {
  for (const auto& [id, gone] : left_)
    WEIR_CHECK(leave_piece(state_, id, gone, made_));
  return {};
}

} // namespace weir
