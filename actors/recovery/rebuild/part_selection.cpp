#include "actors/recovery/rebuild/part_selection.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

using part_position = std::pair<std::uint64_t, revision>;

part_position position_of_part(const found_part* found) {
  return {found->part.generation, found->part.through};
}

/// The lineage that was written last, for each generation.
std::map<std::uint64_t, const found_part*> latest_lineages(std::span<const found_part> parts) {
  std::map<std::uint64_t, const found_part*> latest;
  const auto rank = [](const found_part& p) { return std::tie(p.has_current_key, p.part.time, p.part.lineage); };
  for (const auto& p : parts)
    if (auto& best = latest[p.part.generation]; best == nullptr || rank(p) > rank(*best))
      best = &p;
  return latest;
}

/// Everything from the last readable base on, up to `newest`.
std::vector<const found_part*> parts_before(std::span<const found_part> parts, const found_part& newest) {
  const auto lineages = latest_lineages(parts);
  std::vector<const found_part*> usable;
  for (const auto& p : parts)
    if (position_of_part(&p) < position_of_part(&newest)
        && p.part.lineage == lineages.at(p.part.generation)->part.lineage)
      usable.push_back(&p);
  std::ranges::stable_sort(usable, {}, position_of_part);
  const auto base = std::find_if(usable.rbegin(), usable.rend(), [](const auto* p) { return p->part.is_base(); });
  if (base != usable.rend())
    usable.erase(usable.begin(), std::prev(base.base()));
  return usable;
}

} // namespace

replay_plan plan_replay(std::span<const found_part> parts, const found_part& newest,
                        const std::vector<earlier_part>& earlier) {
  replay_plan plan;
  auto chain = earlier;
  std::ranges::stable_sort(chain, {}, [](const earlier_part& e) { return e.part.through; });
  for (const auto& needed : chain)
    if (std::ranges::find(parts, needed.piece, &found_part::piece) != parts.end())
      plan.pieces.push_back(needed.piece);
    else
      plan.missing.push_back(needed);
  if (!plan.missing.empty()) {
    plan.pieces.clear();
    for (const auto* p : parts_before(parts, newest))
      plan.pieces.push_back(p->piece);
  }
  plan.pieces.push_back(newest.piece);
  return plan;
}

} // namespace weir::recovery
