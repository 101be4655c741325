#include "actors/model/verdict/verdict.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/unpacked_contents.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/verdict/collection_sets.hpp"

#include <array>

namespace weir {

namespace {

bool has_pending_job(const ffs::cid_entry& entry) {
  return !entry.queued.value.empty() || !entry.running.value.empty();
}

/// Returns the reason why the last selection of providers for a content with its own terms fell short.
result<problem> selection_problem(const records::reader& state, const content& c) {
  WEIR_TRY(const auto last, state.find<content_selection>(c.id));
  const bool applies = last && last->value.round == c.terms.round && last->value.problem.code != errc::overloaded;
  return applies ? last->value.problem : problem{};
}

/// Detects a content of an FFS instance that lacks deals which no job will make.
status detect_stopped_config(const records::reader& state, const content& c, assessment& found) {
  WEIR_TRY(const auto entry, state.find<ffs::cid_entry>({ffs::instance_of(c.owner), c.cid}));
  if (!entry || entry->value.cold.content != c.id || has_pending_job(entry->value) || entry->value.due() != no_epoch
      || c.terms.open || c.state < content_state::packed || c.state == content_state::active)
    return {};
  WEIR_TRY(const auto places, places_of(state, c.id));
  bool has_copies = true;
  for (const auto& part : places.readable()) {
    WEIR_TRY(const auto deals, deals_of_piece(state, part.piece));
    const auto counted = tally(deals_for(c.id, deals));
    if (counted.good > counted.activated)
      return {};
    has_copies = has_copies && counted.activated > 0;
  }
  found.verdict = when_stopped(found.verdict, has_copies);
  if (!found.problem.any())
    found.problem = {errc::precondition, "Copies are missing, and no job is making them. Push the config again."};
  return {};
}

/// Assesses the making of its copies.
result<assessment> assess_progress(const records::reader& state, const content& c) {
  assessment found{verdict_of(c), c.problem};
  if (found.verdict == data_verdict::lost && !found.problem.any())
    found.problem = lost_content_problem();
  const bool lacks_copies = found.verdict == data_verdict::in_progress || found.verdict == data_verdict::at_risk;
  if (c.state == content_state::in_bucket && !found.problem.any()) {
    WEIR_TRY(const auto b, state.find<bucket>(c.bucket));
    if (b && b->value.problem.any())
      found.problem = {b->value.problem.code, "Packing is blocked: " + b->value.problem.message};
  }
  if (!c.terms.own || !lacks_copies || c.state == content_state::active)
    return found;
  if (!found.problem.any()) {
    WEIR_TRY(found.problem, selection_problem(state, c));
  }
  WEIR_CHECK(detect_stopped_config(state, c, found));
  return found;
}

/// Adds the contents of the CARs. With `replicating`, a CAR that has no deal terms yet is about to get them.
status assess_cars(const records::reader& state, assessor& judge, const std::vector<datasets::replica>& cars,
                   bool replicating, assessment& found) {
  for (const auto& car : cars) {
    WEIR_TRY(const auto c, state.get<content>(car.place.content));
    WEIR_TRY(const auto part, judge(c.value));
    const bool is_new = replicating && c.value.terms.round.empty() && c.value.state != content_state::removed;
    found.add(is_new ? assessment{data_verdict::in_progress} : part);
    if (!datasets::is_damaged_for_good(state, car.place.piece))
      continue;
    WEIR_TRY(const bool lacks_deals, is_with_nobody(state, car.place.piece));
    if (lacks_deals)
      found.add({data_verdict::lost,
                 {errc::corrupt, "A CAR is damaged, and neither its source nor a provider has it. Bring the source "
                                 "back, or run `weir prep rescan --forget-lost`."}});
  }
  return {};
}

/// Adds the files that are in no CAR yet, and the index that is still to be written.
assessment assess_preparation(const dataset& set, bool has_copies) {
  if (set.state == dataset_state::completed && set.wait.has_changes())
    return {data_verdict::in_progress, {errc::overloaded, datasets::wait_text(set.wait)}};
  if (set.state == dataset_state::completed)
    return {};
  if (set.state == dataset_state::active)
    return {data_verdict::in_progress, set.problem};
  const problem paused{errc::precondition, "The preparation is paused. Resume it with `weir prep resume`."};
  return {when_stopped(data_verdict::in_progress, has_copies), set.problem.any() ? set.problem : paused};
}

} // namespace

const char* to_string(data_verdict verdict) {
  constexpr std::array names{"safe", "in-progress", "unprotected", "at-risk", "lost"};
  return names.at(static_cast<std::size_t>(verdict));
}

data_verdict verdict_of(const content& c) {
  using enum content_state;
  if (c.state == removed)
    return data_verdict::unprotected;
  // The rollup flags packed contents. Before packing, and after a failure, the other fields show the loss.
  if (has_holes(c) || (!c.local && c.lost) || repair::has_failed_without_bytes(c))
    return data_verdict::lost;
  // Its piece is damaged and has no deal. The intact contents of such a piece are packed again, and so have left it.
  if ((c.state == packed || c.lost) && c.problem.code == errc::corrupt)
    return data_verdict::lost;
  if (c.copies == 0 || c.use == content_use::stage || c.state == failed || is_unprotected_cause(c.problem))
    return data_verdict::unprotected;
  if (c.state == degraded || c.at_risk)
    return data_verdict::at_risk;
  return c.state == active ? data_verdict::safe : data_verdict::in_progress;
}

data_verdict when_stopped(data_verdict verdict, bool has_copies) {
  if (verdict != data_verdict::in_progress)
    return verdict;
  return has_copies ? data_verdict::at_risk : data_verdict::unprotected;
}

problem lapse_problem(chain_lapse lapse) {
  if (lapse == chain_lapse::refused_writes)
    return {errc::io, "The disk has refused writes for over a day, so the deals are neither followed nor renewed."};
  if (lapse == chain_lapse::blind_leader)
    return {errc::out_of_sync, "No leader of the cluster has followed the deals for over a day, so their state is "
                               "unknown. Check the leader's connection to the chain."};
  return {errc::out_of_sync, "The node has seen no new head of the chain for over a day, so the state of its deals is "
                             "unknown. Check the chain node and the clock."};
}

problem lost_content_problem() {
  return {errc::not_found, "No copy is left, on this node or elsewhere. Add the content again."};
}

problem unreadable_seed_problem() {
  return {errc::precondition, "The node cannot read the seed that decrypts the providers' copies. Run `weir wallet "
                              "restore` with the seed words."};
}

void assessment::add(const assessment& part) {
  if (const auto end = part.dates.kept_until; end.value != 0 && (dates.kept_until.value == 0 || end < dates.kept_until))
    dates.kept_until = end;
  dates.as_of = std::max(dates.as_of, part.dates.as_of);
  is_provisional = is_provisional || part.is_provisional;
  if (part.problem.any() && (!problem.any() || part.verdict > verdict))
    problem = part.problem;
  verdict = std::max(verdict, part.verdict);
}

result<assessment> assessor::operator()(const content& c) {
  constexpr std::size_t max_cached_groups = 8192;
  if (c.group.value.empty())
    return assess_content(c);
  if (const auto known = groups_.find(c.group); known != groups_.end())
    return known->second;
  WEIR_TRY(auto found, assess_content(c));
  if (groups_.size() == max_cached_groups)
    groups_.clear();
  groups_.emplace(c.group, found);
  return found;
}

result<assessment> assessor::assess_content(const content& c) {
  WEIR_TRY(auto found, assess_progress(state_, c));
  WEIR_TRY(const auto outlook, copies_.inspect(c));
  found.dates = {chain_.as_of(), chain_.time_of(outlook.kept_until)};
  if (outlook.has_copies && found.verdict != data_verdict::lost && found.verdict != data_verdict::unprotected) {
    found.is_provisional = chain_.is_provisional || outlook.is_provisional;
    if (chain_.lacks_seed && c.encryption == encryption_choice::on && found.verdict != data_verdict::in_progress)
      found.add({data_verdict::at_risk, unreadable_seed_problem()});
    if (chain_.is_stale() && found.verdict != data_verdict::in_progress)
      found.add({data_verdict::at_risk, lapse_problem(chain_.lapse)});
    for (const auto& risk : outlook.risks)
      found.add({data_verdict::at_risk, risk.problem});
  }
  return found;
}

result<assessment> assessor::operator()(const collection& c) {
  auto found = empty_group();
  const auto add = [&](const records::content_set& set, const records::collection_share&) -> result<bool> {
    WEIR_TRY(const auto part, (*this)(set.sample));
    found.add(part);
    unpacked_sets_ += set.sample.state == content_state::in_bucket ? 1 : 0;
    return found.verdict != data_verdict::lost;
  };
  WEIR_CHECK(each_entry_set(state_, c.id, add));
  return found;
}

result<assessment> assessor::operator()(const dataset& set) {
  const auto replicated = datasets::find_replication(state_, set.id);
  if (replicated)
    return (*this)(replicated->value);
  if (replicated.error().code != errc::not_found)
    return replicated.error();
  assessment found{data_verdict::unprotected, set.problem, empty_group().dates};
  WEIR_TRY(const auto cars, datasets::dataset_replicas(state_, set));
  WEIR_CHECK(assess_cars(state_, *this, cars, false, found));
  return found;
}

result<assessment> assessor::operator()(const replication& r) {
  const bool running = r.state == replication_state::active || r.state == replication_state::completed;
  const bool has_copies = r.active_deals > 0;
  assessment found{r.state == replication_state::completed ? data_verdict::safe : data_verdict::in_progress, r.problem,
                   empty_group().dates};
  WEIR_TRY(const auto cars, datasets::replicas_of(state_, r));
  WEIR_CHECK(assess_cars(state_, *this, cars, running, found));
  WEIR_TRY(const auto set, state_.find<dataset>(r.dataset));
  if (set)
    found.add(assess_preparation(set->value, has_copies));
  if (running)
    return found;
  // A paused replication whose CARs all have their copies lacks nothing.
  if (r.state == replication_state::paused && r.total > 0 && r.completed == r.total) {
    auto finished = r;
    finished.state = replication_state::completed;
    return (*this)(finished);
  }
  found.verdict = when_stopped(found.verdict, has_copies);
  if (!found.problem.any() && r.state == replication_state::paused)
    found.problem = {errc::precondition, "The replication is paused. Resume it with `weir rep resume`."};
  return found;
}

result<assessment> assessor::operator()(const ffs::cid_entry& entry) {
  assessment found{data_verdict::unprotected, {}, empty_group().dates};
  WEIR_TRY(const auto cold, state_.find<content>(entry.cold.content));
  if (cold) {
    WEIR_TRY(found, (*this)(cold->value));
  }
  if (found.verdict != data_verdict::unprotected || !entry.config.cold.enabled)
    return found;
  if (has_pending_job(entry))
    return assessment{data_verdict::in_progress, {}, found.dates};
  if (!found.problem.any())
    found.problem = {errc::precondition, "No provider has a copy, and no job is making one. Push the config again."};
  return found;
}

} // namespace weir
