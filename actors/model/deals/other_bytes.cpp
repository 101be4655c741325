#include "actors/model/deals/other_bytes.hpp"

#include "actors/model/deals/deal_records.hpp"

#include <algorithm>
#include <map>

namespace weir {

bool finds_other_bytes(std::string_view provider_words) {
  constexpr std::string_view sign = "commp"; // in Boost's words as in Curio's, in either case
  auto same = [](char a, char b) { return (a | 0x20) == b; };
  return std::search(provider_words.begin(), provider_words.end(), sign.begin(), sign.end(), same)
         != provider_words.end();
}

result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece_id, epoch now) {
  transaction_builder t;
  std::map<address, std::uint64_t> right; // how often each was
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  for (auto& d : deals)
    if (d.state == deal_state::failed && finds_other_bytes(d.problem.message))
      ++right[d.provider];
  for (auto& [id, times] : right) {
    WEIR_TRY(auto p, state.find<provider>(id));
    if (!p || !finds_other_bytes(p->value.problem.message))
      continue;
    auto after = p->value;
    after.deals_failed -= std::min(after.deals_failed, times);
    after.avoid_until = std::min(after.avoid_until, now);
    after.problem = {};
    t.update(*p, after);
  }
  return t;
}

} // namespace weir
