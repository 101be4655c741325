#include "actors/recovery/runs/safe_runs.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/warm/storage_rules.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace weir::recovery {

using collections::first_equal_run;

namespace {

/// Without trouble, the copies of a run are proven within this time of each other.
constexpr std::int64_t max_ordinary_lead_ms = 3 * epochs_per_day * epoch_seconds * 1000;

/// "One of two copies is", "Four of six copies are"
std::string missing_copies_text(std::uint32_t missing, std::uint32_t wanted) {
  constexpr std::array words{"no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"};
  const auto number = [&words](std::uint32_t n) -> std::string {
    return n < words.size() ? words.at(n) : std::to_string(n);
  };
  auto text = number(missing) + " of " + number(wanted) + (missing == 1 ? " copies is" : " copies are");
  text[0] = static_cast<char>(std::toupper(text[0]));
  return text;
}

} // namespace

void run_safety::describe(schema::builder& f) {
  f.named("RunSafety");
  f("safe", safe, "The newest run that the seed words would bring back whole, with all its copies.");
  f("newest", newest, "The newest run, in any state.");
  f("pendingFiles", pending_files, "The collection's present files whose first copies are being made.");
  f("laterChanges", has_later_changes, "A later run than the safe one has reached its end, and has changed something.");
  f("expected", is_expected, "That run is a backup's, which `buckets.flush` sends at once with its names.");
  f("awaitsCatalog", awaits_catalog, "The files of that run are safe, but no readable part of the catalog has it.");
  f("obstacle", obstacle, "Why no run can become safe; empty if one can.");
  f("recoverable", recoverable, "The newest run that they would bring back whole from at least one copy.");
  f("shortfall", shortfall,
    "What that run lacks, as a sentence. Empty if it is safe, or if it only follows the safe one in the usual way.");
  f("holders", holders, "Without a network, the vaults that have the safe run, as in `main and spare`.");
}

status run_judge::read_catalog() {
  if (coverage_)
    return {};
  WEIR_TRY(catalog_.settings, effective_archive_settings(state_, &archive_));
  if (catalog_.settings.has_catalog()) {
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

/// A recovered node that has no readable part of its own judges only the runs whose pieces its recovery has found.
result<bool> run_judge::is_located(const content& c) {
  if (const auto& lineage = catalog_.survey.state;
      lineage && lineage->value.recovered_at != revision{} && coverage_->through() == revision{})
    return true;
  const auto is_found = [this](const cid& id) -> result<bool> {
    if (const auto known = found_pieces_.find(id); known != found_pieces_.end())
      return known->second;
    WEIR_TRY(const bool found, coverage_->may_cover_piece(id));
    return found_pieces_[id] = found;
  };
  WEIR_TRY(const auto places, places_of(state_, c.id));
  return has_every_part(places, is_found);
}

result<std::vector<run_judge::unsafe_share>> run_judge::find_unsafe_shares(const collection_id& id) {
  std::vector<unsafe_share> found;
  WEIR_CHECK(each_share_sample(state_, id, [&](const records::collection_share& share, const content& c) -> status {
    WEIR_TRY(auto safety, assess_(c));
    WEIR_TRY(const bool is_found, is_located(c));
    if (safety.verdict != data_verdict::safe || !is_found)
      found.push_back({share, c.id, c.copies, std::move(safety), is_found});
    return {};
  }));
  return found;
}

/// A recovery renumbers the revisions, so only the time of an inherited part tells which runs it has.
std::vector<sync_run> run_judge::runs_in_catalog(const std::vector<candidate>& candidates,
                                                 const part_chain& chain) const {
  const auto& survey = catalog_.survey;
  const bool is_inherited = !chain.empty() && survey.state->value.inherits(chain.back().part);
  std::map<std::uint64_t, unix_ms> first_ends;
  for (const auto& each : candidates)
    first_ends[first_equal_run(each.run)] = each.run.ended;
  std::vector<sync_run> runs;
  for (const auto& [run, recorded_at] : candidates)
    if (recorded_at <= coverage_->through()
        || (is_inherited && recorded_at <= survey.state->value.recovered_at
            && first_ends.at(first_equal_run(run)) <= chain.back().as_of))
      runs.push_back(run);
  return runs;
}

/// The chain that a second recovery would read, with the inherited parts whose copies await a proof or a check.
result<part_chain> run_judge::chain_with_adopted_parts() {
  auto survey = catalog_.survey;
  for (auto& p : survey.parts) {
    if (p.is_retrievable || p.read_problem.any() || !survey.state->value.inherits(p.part))
      continue;
    WEIR_TRY(const auto copies, added_.of_piece(p.piece));
    p.is_retrievable = copies.readable > 0;
  }
  return retrievable_chain(survey);
}

result<run_judge::missing_shares> run_judge::shares_without_copy(const std::vector<unsafe_share>& shares,
                                                                 copy_counter& copies) {
  missing_shares missing;
  for (const auto& each : shares) {
    WEIR_TRY(const auto count, copies.of_content(each.sample));
    const auto verdict = each.safety.verdict;
    if (count.readable == 0 || !each.is_located || verdict == data_verdict::lost)
      (verdict == data_verdict::in_progress && !count.had_copy ? missing.pending : missing.other).push_back(each.share);
  }
  return missing;
}

result<std::optional<collections::run_view>> run_judge::newest_without(const missing_shares& shares,
                                                                       std::vector<sync_run> runs,
                                                                       const std::string& path,
                                                                       std::uint64_t marked_run) const {
  WEIR_CHECK(drop_runs_that_need(state_, shares.other, path, runs));
  // A run that was marked has no content without its first copies, so later uploads need not be read for it.
  const auto marked = std::ranges::find(runs, marked_run, first_equal_run);
  const auto known = marked == runs.end() ? std::nullopt : std::optional{collections::run_view::of(*marked)};
  runs.erase(marked, runs.end());
  WEIR_CHECK(drop_runs_that_need(state_, shares.pending, path, runs));
  return runs.empty() ? known : std::optional{collections::run_view::of(runs.front())};
}

/// The run that a recovery has brought back needs no proof, because the recovery has just read its parts.
status run_judge::find_recoverable(const std::vector<candidate>& candidates, const std::vector<unsafe_share>& shares,
                                   const run_marks& marks, const std::string& path, run_safety& found) {
  const auto recovered = std::ranges::find(candidates, marks.recovered_end, [](const auto& c) { return c.run.ended; });
  const auto recovered_run = recovered == candidates.end() ? 0 : first_equal_run(recovered->run);
  const auto improve = [&](std::vector<sync_run> runs, copy_counter& copies, std::uint64_t marked_run) -> status {
    std::erase_if(runs, [&](const auto& run) { return found.recoverable && run.number <= found.recoverable->number; });
    if (runs.empty())
      return {};
    WEIR_TRY(const auto missing, shares_without_copy(shares, copies));
    WEIR_TRY(auto newer, newest_without(missing, std::move(runs), path, marked_run));
    if (newer)
      found.recoverable = std::move(newer);
    return {};
  };
  found.recoverable = found.safe;
  WEIR_CHECK(improve(runs_in_catalog(candidates, catalog_.retrievable), proven_,
                     marks.recoverable_run == recovered_run ? 0 : marks.recoverable_run));
  if (recovered_run == 0 || !catalog_.survey.state || (found.recoverable && found.recoverable->number >= recovered_run))
    return {};
  WEIR_TRY(const auto chain, chain_with_adopted_parts());
  auto runs = runs_in_catalog(candidates, chain);
  std::erase_if(runs, [&](const sync_run& run) { return first_equal_run(run) != recovered_run; });
  return improve(std::move(runs), added_, recovered_run);
}

/// Goes by the shares that have a copy, whichever run they belong to.
result<std::string> run_judge::describe_shortfall(const std::vector<unsafe_share>& shares, const run_safety& found) {
  if (!found.recoverable || (found.safe && found.safe->number == found.recoverable->number))
    return std::string{};
  std::uint32_t missing = 0, wanted = 0;
  bool is_blocked = is_node_paused(state_);
  copy_count worst;
  problem risk;
  for (const auto& each : shares) {
    WEIR_TRY(const auto count, proven_.of_content(each.sample));
    const bool is_at_risk = each.safety.verdict == data_verdict::at_risk;
    if (count.readable > 0 && is_unprotected_cause(each.safety.problem))
      return each.safety.problem.message;
    if (count.readable == 0 || !(is_at_risk || count.has_trouble))
      continue;
    is_blocked |= count.is_blocked;
    const auto& why = each.safety.problem;
    if (is_at_risk && count.readable >= each.copies && (why.code == errc::out_of_sync || lacks_money(why)))
      risk = why;
    // A copy with a notice is readable, and is replaced all the same.
    else if (const auto lacking = each.copies - std::min(each.copies, count.readable);
             std::max(lacking, is_at_risk && count.has_trouble ? 1U : 0U) > missing)
      std::tie(missing, wanted, worst) = std::tuple{std::max(lacking, 1U), each.copies, count};
    else if (is_at_risk && missing == 0)
      risk = {errc::precondition, {}};
  }
  if (risk.code == errc::out_of_sync)
    return std::string{"The node has not seen its copies for over a day."};
  worst.is_blocked = is_blocked;
  if (missing > 0 && wanted > 1)
    return missing_copies_text(missing, wanted) + " " + state_of_missing_copies(worst, missing, wanted) + ".";
  if (missing > 0 || risk.any())
    return std::string{"Its copies are at risk."};
  const bool is_usual =
      found.safe && found.recoverable->started.value - found.safe->started.value <= max_ordinary_lead_ms;
  return std::string{is_usual || catalog_.survey.in_vaults ? "" : "Some of its copies are not proven yet."};
}

result<run_safety> run_judge::judge(const collection_id& id, const std::string& path) {
  run_safety found;
  std::vector<candidate> candidates;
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
    candidates.push_back({std::move(row.value), {}});
  };
  WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
  if (!found.newest)
    return found;
  for (auto& each : candidates)
    each.recorded_at = recorded_at.at(first_equal_run(each.run));
  WEIR_CHECK(read_catalog());
  WEIR_TRY(const auto unshown, find_unshown_words(state_, &archive_, {}));
  if (!catalog_.settings.has_catalog())
    found.obstacle = "The catalog is off, so the seed words bring back no run. Start the node once with --catalog.";
  else if (unshown.any())
    found.obstacle = unshown.message;
  else if (find_rival(catalog_.survey, catalog_.retrievable) != nullptr)
    found.obstacle = "A recovery may take the history of another node.";
  if (!found.obstacle.empty())
    return found;
  WEIR_TRY(const auto shares, find_unsafe_shares(id));
  missing_shares unsafe;
  for (const auto& each : shares) {
    const bool is_pending = each.safety.verdict == data_verdict::in_progress;
    (is_pending ? unsafe.pending : unsafe.other).push_back(each.share);
    found.pending_files += is_pending ? each.share.files : 0;
  }
  if (candidates.empty())
    return found;
  const auto& last = candidates.front().run;
  WEIR_TRY(const auto marks, collections::marks_of(state_, id));
  WEIR_TRY(found.safe, newest_without(unsafe, runs_in_catalog(candidates, catalog_.retrievable), path, marks.safe_run));
  WEIR_CHECK(find_recoverable(candidates, shares, marks, path, found));
  WEIR_TRY(found.shortfall, describe_shortfall(shares, found));
  found.has_later_changes = !found.safe || found.safe->number != last.number;
  found.awaits_catalog = found.has_later_changes && shares.empty();
  if (catalog_.survey.in_vaults) { // they get every run at once
    found.is_expected = found.has_later_changes;
    WEIR_TRY(found.holders,
             found.safe ? vaults::holders_of_run(state_, id, first_equal_run(*found.safe)) : std::string{});
    return found;
  }
  WEIR_TRY(found.is_expected, found.has_later_changes && last.is_backup ? has_warm_catalog() : result<bool>{false});
  return found;
}

} // namespace weir::recovery
