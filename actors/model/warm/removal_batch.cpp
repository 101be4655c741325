#include "actors/model/warm/removal_batch.hpp"

#include "actors/model/warm/costs.hpp"

#include <algorithm>

namespace weir::warm {

std::vector<dead_piece> removal_batch(std::vector<dead_piece> dead, const removal_facts& facts) {
  const auto max_queued = facts.is_limited ? max_pieces_per_removal : max_verifier_removals;
  if (dead.empty() || facts.queued >= max_queued)
    return {};
  std::ranges::sort(dead, {}, [](const dead_piece& p) { return std::pair{p.since, p.id}; });
  // The next decision is up to a period away, and takes effect up to a period later.
  const auto removed_at = facts.now + 2 * facts.period;
  token_amount rent;
  for (const auto& p : dead)
    rent = rent + rent_for(facts.prices, p.size, removed_at - std::min(p.since, facts.now));
  const bool is_costly = rent + rent >= removal_fees(facts.prices, 1);
  if (!is_costly && dead.size() < max_pieces_per_removal && (facts.queued != 0 || facts.now < facts.wait_until))
    return {};
  std::ranges::stable_sort(dead.begin() + 1, dead.end(), std::greater{}, &dead_piece::size);
  dead.resize(std::min({dead.size(), max_queued - facts.queued, max_pieces_per_large_removal}));
  return dead;
}

} // namespace weir::warm
