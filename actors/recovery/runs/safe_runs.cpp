#include "actors/recovery/runs/safe_runs.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/warm/storage_rules.hpp"

#include <algorithm>

namespace weir::recovery {

using collections::first_equal_run;

void run_safety::describe(schema::builder& f) {
  f.named("RunSafety");
  f("safe", safe, "The newest run that the seed words would bring back whole.");
  f("newest", newest, "The newest run, in any state.");
  f("pendingFiles", pending_files, "The collection's present files whose first copies are being made.");
  f("laterChanges", has_later_changes, "A later run than the safe one has reached its end, and has changed something.");
  f("expected", is_expected, "That run is a backup's, which `buckets.flush` sends at once with its names.");
  f("awaitsCatalog", awaits_catalog, "The files of that run are safe, but no readable part of the catalog has it.");
  f("obstacle", obstacle, "Why no run can become safe; empty if one can.");
}

status run_judge::read_catalog() {
  if (coverage_)
    return {};
  WEIR_TRY(catalog_.settings, effective_archive_settings(state_, &archive_));
  if (catalog_.settings.catalog) {
    WEIR_TRY(catalog_.survey, survey_catalog(state_, archive_));
    catalog_.retrievable = retrievable_chain(catalog_.survey);
  }
  coverage_.emplace(store_, state_, catalog_, stopping_);
  return {};
}

result<bool> run_judge::has_warm_catalog() const {
  if (!catalog_.settings.catalog || !catalog_.survey.has_pieces)
    return false;
  return warm::resolves_to_warm(state_, &archive_, catalog_.settings.catalog_storage);
}

result<bool> run_judge::needs_part(const records::stored<sync_run>& run) {
  WEIR_CHECK(read_catalog());
  const auto has_run = [&run](const known_part& p) { return p.is_current && p.part.through >= run.rev; };
  const auto& lineage = catalog_.survey.state;
  if (!lineage || run.rev <= lineage->value.recovered_at || std::ranges::any_of(catalog_.survey.parts, has_run))
    return false;
  return has_warm_catalog();
}

result<bool> run_judge::is_located(const content& c) {
  const auto is_found = [this](const cid& id) -> result<bool> {
    if (const auto known = found_pieces_.find(id); known != found_pieces_.end())
      return known->second;
    WEIR_TRY(const bool found, coverage_->may_cover_piece(id));
    return found_pieces_[id] = found;
  };
  WEIR_TRY(const auto places, places_of(state_, c.id));
  bool has_all = !places.parts.empty();
  for (auto at = places.parts.begin(); has_all && at != places.parts.end(); ++at) {
    WEIR_TRY(has_all, is_found(at->piece));
  }
  return has_all || !places.old ? result<bool>{has_all} : is_found(places.old->piece);
}

result<run_judge::unsafe_shares> run_judge::find_unsafe_shares(const collection_id& id) {
  unsafe_shares found;
  WEIR_CHECK(each_share_sample(state_, id, [&](const records::collection_share& share, const content& c) -> status {
    WEIR_TRY(const auto safety, assess_(c));
    WEIR_TRY(const bool is_safe, safety.verdict == data_verdict::safe ? is_located(c) : result<bool>{false});
    if (!is_safe)
      (safety.verdict == data_verdict::in_progress ? found.pending : found.other).push_back(share);
    return {};
  }));
  return found;
}

status run_judge::keep_safe(const collection_id& id, const std::string& path, const unsafe_shares& shares,
                            std::vector<sync_run>& runs) const {
  WEIR_CHECK(drop_runs_that_need(state_, shares.other, path, runs));
  // A run that has been safe has no content without its first copies, so later uploads need not be read for it.
  WEIR_TRY(const auto marks, collections::marks_of(state_, id));
  const auto marked = std::ranges::find(runs, marks.safe_run, first_equal_run);
  const auto known = marked == runs.end() ? std::nullopt : std::optional{*marked};
  runs.erase(marked, runs.end());
  WEIR_CHECK(drop_runs_that_need(state_, shares.pending, path, runs));
  if (known)
    runs.push_back(*known);
  return {};
}

result<run_safety> run_judge::judge(const collection_id& id, const std::string& path) {
  run_safety found;
  std::vector<sync_run> runs;
  std::map<std::uint64_t, revision> recorded_at; // the earliest record of each of the states that runs have left
  const auto take = [&](stored<sync_run> row) {
    if (!collections::writes_to(row.value, path))
      return;
    if (!found.newest)
      found.newest = collections::run_view::of(row.value);
    if (!may_be_whole(row.value))
      return;
    auto& at = recorded_at.try_emplace(first_equal_run(row.value), row.rev).first->second;
    at = std::min(at, row.rev);
    runs.push_back(std::move(row.value));
  };
  WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
  if (!found.newest)
    return found;
  WEIR_CHECK(read_catalog());
  if (!catalog_.settings.catalog)
    found.obstacle = "The catalog is off, so the seed words bring back no run. Start the node once with --catalog.";
  else if (find_rival(catalog_.survey, catalog_.retrievable) != nullptr)
    found.obstacle = "A recovery may take the history of another node.";
  if (!found.obstacle.empty())
    return found;
  WEIR_TRY(const auto shares, find_unsafe_shares(id));
  for (const auto& share : shares.pending)
    found.pending_files += share.files;
  if (runs.empty())
    return found;
  const auto last = runs.front();
  std::erase_if(runs, [&](const auto& run) { return recorded_at.at(first_equal_run(run)) > coverage_->through(); });
  WEIR_CHECK(keep_safe(id, path, shares, runs));
  if (!runs.empty())
    found.safe = collections::run_view::of(runs.front());
  found.has_later_changes = !found.safe || found.safe->number != last.number;
  found.awaits_catalog = found.has_later_changes && shares.pending.empty() && shares.other.empty();
  WEIR_TRY(found.is_expected, found.has_later_changes && last.is_backup ? has_warm_catalog() : result<bool>{false});
  return found;
}

} // namespace weir::recovery
