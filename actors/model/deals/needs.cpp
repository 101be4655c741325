#include "actors/model/deals/needs.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "storage/records/loose_contents.hpp"

#include <algorithm>

namespace weir {

bool awaits_bytes(const deal& d) {
  return is_good(d.state) && d.state < deal_state::activated;
}

result<bool> wants_deals(const records::reader& state, const piece& p, const deal_policy& policy, epoch now) {
  WEIR_TRY(const auto deals, copies_of_piece(state, p.cid));
  if (!deals.empty() && is_vault_copy(deals.front()))
    return p.state != piece_state::retired && p.copies > 0 && tally(deals).good == 0;
  if (plan_deals(p, deals_for({}, deals), policy, now).wanted > 0)
    return true;
  WEIR_TRY(auto contents, records::loose_keys_of_piece(state, p.cid));
  for (auto& key : contents) {
    WEIR_TRY(auto c, state.find<content>(std::get<1>(key)));
    if (c && c->value.terms.own && plan_deals(c->value, deals_for(c->value.id, deals), policy, now).wanted > 0)
      return true;
  }
  return false;
}

result<std::uint32_t> copies_needed(const records::reader& state, const deal& d) {
  if (d.content.value.empty()) {
    WEIR_TRY(const auto p, state.find<piece>(d.piece));
    return p && p->value.state != piece_state::retired ? p->value.copies : 0U;
  }
  WEIR_TRY(const auto c, state.find<content>(d.content));
  return c && c->value.state != content_state::removed ? c->value.copies : 0U;
}

result<bool> is_wanted(const records::reader& state, const deal& d, const deal_policy& policy, epoch now) {
  WEIR_TRY(auto deals, deals_of_piece(state, d.piece));
  std::erase_if(deals, [](const deal& x) { return x.state == deal_state::intended; });
  auto taken = deals_for(d.content, deals);
  const auto is_predecessor = [&d](const deal& x) { return x.uuid == d.replaces && is_good(x.state); };
  if (d.is_warm() && std::ranges::any_of(taken, is_predecessor)) { // that copy's set is being drained
    WEIR_TRY(const auto copies, copies_needed(state, d));
    return copies > 0;
  }
  if (d.content.value.empty()) {
    WEIR_TRY(auto p, state.find<piece>(d.piece));
    return p && plan_deals(p->value, taken, policy, now).wanted > 0;
  }
  WEIR_TRY(auto c, state.find<content>(d.content));
  return c && plan_deals(c->value, taken, policy, now).wanted > 0;
}

result<bool> is_with_nobody(const records::reader& state, const cid& piece) {
  WEIR_TRY(auto deals, copies_of_piece(state, piece));
  return std::none_of(deals.begin(), deals.end(), [](const deal& x) { return is_good(x.state); });
}

} // namespace weir
