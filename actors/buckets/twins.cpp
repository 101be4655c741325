#include "actors/buckets/twins.hpp"

#include "actors/deals/records/needs.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/pieces/salvage.hpp"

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

status lost_twins::follow(const content& c, const placement& at) {
  // The first content of a CID takes all its lost twins, so the others need not read them again.
  if (c.terms.own || first_of_cid_.try_emplace({c.cid, needs_encryption(c)}, c.id).first->second != c.id)
    return {};
  WEIR_TRY(auto keys, state_.keys<records::cid_contents>(c.cid));
  for (auto& [root, id] : keys) {
    WEIR_TRY(auto twin, state_.get<content>(id));
    if (needs_encryption(twin.value) != needs_encryption(c))
      continue;
    auto [whom, fresh] = follows_.try_emplace(id);
    if (fresh && id != c.id) {
      WEIR_TRY(bool lost, is_lost(twin.value));
      if (lost) {
        whom->second = c.id;
        WEIR_CHECK(move_out(twin.value));
        made_.must_be_unchanged(twin);
        made_.say(event_kind::content_packed, id.value, twin.value.owner, {fact("piece", at.piece)});
      }
    }
    if (whom->second != c.id)
      continue;
    auto place = at;
    place.content = id;
    made_.put(place, static_cast<const placement*>(nullptr));
  }
  return {};
}

status lost_twins::leave() {
  for (auto& [id, gone] : left_) {
    WEIR_TRY(auto p, state_.get<piece>(id));
    std::vector<content> left;
    WEIR_TRY(auto keys, state_.keys<records::piece_contents>(id));
    for (auto& [of, content_id, part] : keys) {
      if (gone.contains(content_id))
        continue;
      WEIR_TRY(auto c, state_.find<content>(content_id));
      if (c)
        left.push_back(std::move(c->value));
    }
    leave_in(p, left, made_);
  }
  return {};
}

} // namespace weir
