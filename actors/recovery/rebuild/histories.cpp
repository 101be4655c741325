#include "actors/recovery/rebuild/histories.hpp"

#include <algorithm>
#include <set>

namespace weir::recovery {

namespace {

using history_list = std::vector<catalog_history>;

auto rank_of_history(const catalog_history& h) {
  catalog_part summary;
  summary.generation = h.generation;
  summary.time = h.written;
  summary.changed = h.changed;
  return history_rank(summary);
}

catalog_history& begin_history(history_list& all, std::uint64_t generation, const std::string& lineage, unix_ms time) {
  constexpr std::size_t id_size = 8;
  catalog_history made{lineage.empty() ? "unnamed" : lineage.substr(0, id_size), generation, lineage};
  made.began = time;
  if (const auto siblings = std::ranges::count(all, lineage, &catalog_history::lineage); siblings > 0) {
    made.id += "." + std::to_string(siblings + 1);
    made.lists_from = time;
  }
  return all.emplace_back(std::move(made));
}

/// Revisions go back only in a folder that was copied back.
bool can_follow(const catalog_part& earlier, const catalog_part& later) {
  if (earlier.lineage != later.lineage || later.through < earlier.through)
    return false;
  return earlier.changed.lineage != earlier.lineage || later.changed.lineage.empty()
         || (later.changed.lineage == later.lineage && later.changed.rev >= earlier.changed.rev);
}

void add_part_to_history(history_list& all, const found_part& found) {
  const auto& part = found.part;
  const auto fit = [&part](const catalog_history& h) { return std::pair{h.through == part.after, h.written}; };
  catalog_history* best = nullptr;
  for (auto& h : all)
    if (can_follow(h.parts.back().part, part) && (best == nullptr || fit(h) > fit(*best)))
      best = &h;
  auto& h = best != nullptr ? *best : begin_history(all, part.generation, part.lineage, part.time);
  h.parts.push_back(found);
  h.through = part.through;
  h.written = part.time;
  h.changed = part.changed;
  if (!found.forks.empty())
    h.forks = found.forks;
}

void divide_lists_between_copies(history_list& all) {
  for (auto& h : all)
    for (const auto& other : all)
      if (other.lineage == h.lineage && other.began > h.written)
        h.lists_until = std::min(h.lists_until, other.began);
}

void add_list_to_history(history_list& all, const found_list& list) {
  const auto known = std::find_if(all.rbegin(), all.rend(), [&list](const catalog_history& h) {
    return h.lineage == list.lineage && list.time >= h.lists_from && list.time < h.lists_until;
  });
  auto& h = known != all.rend() ? *known : begin_history(all, list.generation, list.lineage, list.time);
  h.generation = std::max(h.generation, list.generation);
  h.began = std::min(h.began, list.time);
  if (!h.parts.empty() && list.at <= h.parts.back().part.through)
    return;
  h.through = std::max(h.through, list.at);
  h.written = std::max(h.written, list.time);
  if (list.added > h.changed.time)
    h.changed = {std::max(list.added_at, h.changed.at), list.added, list.lineage, list.at};
}

/// While the catalog is off, lists have no generation. Those of a recovered node still have its lineage.
void infer_generations(history_list& all) {
  std::ranges::stable_sort(all, {}, &catalog_history::began);
  std::uint64_t highest = 0;
  for (auto& h : all) {
    if (h.generation == 0 && !h.lineage.empty())
      h.generation = highest + 1;
    highest = std::max(highest, h.generation);
  }
}

/// Of two pieces with the same part, the one with the earlier deal is the original.
std::optional<found_part> newest_own_part(const catalog_history& h, const auto& is_wanted) {
  std::optional<found_part> newest;
  for (const auto& p : h.parts)
    if (is_wanted(p.part)
        && (!newest || p.part.through > newest->part.through
            || (p.part.through == newest->part.through && p.first_deal < newest->first_deal)))
      newest = p;
  return newest;
}

/// Name lists and the parts of earlier releases do not name their ancestors. Such a history is taken to continue what
/// the latest earlier generation had written when it began.
void infer_ancestors(catalog_history& h, std::span<const catalog_history> earlier, std::span<const found_list> lists) {
  const auto order = [](const catalog_history& each) { return std::pair{each.generation, rank_of_history(each)}; };
  const catalog_history* parent = nullptr;
  for (const auto& each : earlier)
    if (each.generation + h.forks.size() < h.generation && each.began <= h.began
        && (parent == nullptr || order(each) > order(*parent)))
      parent = &each;
  if (parent == nullptr)
    return;
  const auto last = newest_own_part(*parent, [&h](const catalog_part& p) { return p.time <= h.began; });
  auto through = last ? last->part.through : revision{};
  for (const auto& list : lists)
    if (list.lineage == parent->lineage && list.time <= h.began)
      through = std::max(through, list.at);
  h.forks.insert(h.forks.begin(), {parent->lineage, through});
  h.forks.insert(h.forks.begin(), parent->forks.begin(), parent->forks.end());
}

void choose_start(catalog_history& h, std::span<const catalog_history> earlier) {
  const auto is_usable = [&h](const catalog_part& p) { return p.is_complete() && h.includes(p.lineage, p.through); };
  h.start = newest_own_part(h, is_usable);
  for (auto ancestor = earlier.rbegin(); !h.start && ancestor != earlier.rend(); ++ancestor)
    h.start = newest_own_part(*ancestor, is_usable);
  if (!h.start)
    h.start = newest_own_part(h, [](const catalog_part&) { return true; });
  if (h.start && h.start->part.changed.time >= h.changed.time)
    h.changed = h.start->part.changed;
}

} // namespace

bool catalog_history::includes(const std::string& of_lineage, revision at) const {
  return of_lineage == lineage
         || std::ranges::any_of(forks, [&](const fork_point& f) { return f.lineage == of_lineage && at <= f.through; });
}

bool catalog_history::includes(const std::string& of_lineage, revision at, unix_ms time) const {
  if (of_lineage != lineage || parts.empty())
    return includes(of_lineage, at);
  return time < lists_until && (time >= lists_from || at <= parts.front().part.through);
}

bool catalog_history::has_changes_of(const catalog_history& other) const {
  const auto& change = other.changed;
  if (other.id == id)
    return true;
  if (change.rev == revision{} && change.lineage.empty()) // an earlier release wrote it, so anything may be a change
    return other.lineage != lineage && includes(other.lineage, other.through);
  if (change.lineage != lineage)
    return includes(change.lineage, change.rev);
  if (other.lineage != lineage)
    return change.rev <= through;
  return std::ranges::any_of(parts, [&change](const found_part& p) {
    return p.part.changed.rev == change.rev && p.part.changed.time == change.time;
  });
}

std::vector<catalog_history> find_histories(std::span<const found_part> parts, std::span<const found_list> lists) {
  std::vector<found_part> by_time(parts.begin(), parts.end());
  std::ranges::stable_sort(by_time, {}, [](const found_part& p) { return std::pair{p.part.time, p.part.through}; });
  history_list all;
  for (const auto& p : by_time)
    if (p.has_current_key)
      add_part_to_history(all, p);
  divide_lists_between_copies(all);
  for (const auto& list : lists)
    add_list_to_history(all, list);
  infer_generations(all);

  std::ranges::stable_sort(all, {}, &catalog_history::generation);
  std::set<std::string> continued; // another history has all that these have, whatever the clocks say
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto earlier = std::span{all}.first(i);
    infer_ancestors(all[i], earlier, lists);
    choose_start(all[i], earlier);
    for (const auto& each : earlier)
      if (each.lineage != all[i].lineage && all[i].includes(each.lineage, each.through))
        continued.insert(each.id);
  }
  // A node that never had a catalog does not outrank one that has.
  std::ranges::stable_sort(all, std::greater{}, [&](const catalog_history& h) {
    return std::tuple{!continued.contains(h.id), h.generation > 0 || parts.empty(), rank_of_history(h)};
  });
  return all;
}

} // namespace weir::recovery
