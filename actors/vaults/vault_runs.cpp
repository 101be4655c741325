#include "actors/vaults/vault_runs.hpp"

#include "actors/collections/sync_runs.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/recovery/runs/whole_runs.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

constexpr std::size_t max_named_runs = 1000;
/// A run that has not ended for longer is taken for abandoned.
constexpr std::chrono::milliseconds max_awaited_run = std::chrono::days{7};

enum class presence : std::uint8_t { intact, coming, absent };

result<presence> presence_of(const records::reader& state, const held_pieces& pieces, const content& c) {
  WEIR_TRY(const auto places, places_of(state, c.id));
  const bool has_old = places.old && pieces.intact.contains(places.old->piece);
  if (has_old && places.old->parts == 1)
    return presence::intact;
  if (places.parts.empty() || places.parts.size() != places.parts.front().parts)
    return c.local && c.copies != 0 && c.state != content_state::failed ? presence::coming : presence::absent;
  auto worst = presence::intact;
  for (const auto& at : places.parts)
    if (!pieces.intact.contains(at.piece) && !(has_old && has_old_place(places, at)))
      worst = std::max(worst, pieces.coming.contains(at.piece) ? presence::coming : presence::absent);
  return worst;
}

struct newest_runs {
  vault_run intact{}, coming{}; ///< the number is 0 if there is none
};

result<newest_runs> find_newest_runs(const records::reader& state, const held_pieces& pieces, const collection_id& id,
                                     std::vector<sync_run> runs) {
  if (runs.empty())
    return newest_runs{};
  WEIR_CHECK(recovery::find_altered_runs(state, id, runs));
  std::erase_if(runs, std::not_fn(recovery::may_be_whole));
  std::map<presence, std::vector<records::collection_share>> shares;
  WEIR_CHECK(
      recovery::each_share_sample(state, id, [&](const records::collection_share& share, const content& c) -> status {
        WEIR_TRY(const auto found, presence_of(state, pieces, c));
        if (found != presence::intact)
          shares[found].push_back(share);
        return {};
      }));
  const auto newest = [&] {
    return runs.empty() ? vault_run{} : vault_run{id, runs.front().number, runs.front().ended};
  };
  newest_runs found;
  WEIR_CHECK(recovery::drop_runs_that_need(state, shares[presence::absent], {}, runs));
  found.coming = newest();
  WEIR_CHECK(recovery::drop_runs_that_need(state, shares[presence::coming], {}, runs));
  found.intact = newest();
  return found;
}

} // namespace

result<run_coverage> cover_runs(const records::reader& state, const held_pieces& pieces,
                                const std::vector<vault_run>& before, revision unchanged_since, unix_ms now) {
  run_coverage coverage;
  WEIR_TRY(const auto all, state.list<collection>());
  for (auto row = all.begin(); row != all.end() && coverage.runs.size() < max_named_runs; ++row) {
    const auto& id = row->value.id;
    const auto known = std::ranges::find(before, id, &vault_run::collection);
    const auto named = known == before.end() ? 0 : known->number;
    WEIR_TRY(auto runs, recovery::candidate_runs(state, id));
    if (row->rev <= unchanged_since && !runs.empty() && runs.front().number == named) {
      coverage.runs.push_back(*known);
      continue;
    }
    WEIR_TRY(const auto found, find_newest_runs(state, pieces, id, std::move(runs)));
    if (found.intact.number != 0)
      coverage.runs.push_back(found.intact);
    coverage.gains_run = coverage.gains_run || found.intact.number > named;
    if (found.intact.number >= named)
      continue;
    WEIR_TRY(const auto recorded, collections::runs_of(state, id));
    const bool is_running = !recorded.empty() && recorded.front().ended.value == 0
                            && now.value - recorded.front().started.value < max_awaited_run.count();
    coverage.loses_run = coverage.loses_run || is_running || found.coming.number >= named;
  }
  return coverage;
}

result<std::vector<vault_run>> lower_runs(const records::reader& state, const held_pieces& pieces,
                                          const std::vector<vault_run>& named) {
  std::vector<vault_run> left;
  for (const auto& each : named) {
    WEIR_TRY(auto runs, recovery::candidate_runs(state, each.collection));
    std::erase_if(runs, [&each](const sync_run& run) { return run.number > each.number; });
    WEIR_TRY(const auto found, find_newest_runs(state, pieces, each.collection, std::move(runs)));
    if (found.intact.number != 0)
      left.push_back(found.intact);
  }
  return left;
}

} // namespace weir::vaults
