#include "actors/health/conditions/blocked_work.hpp"

#include "actors/filecoin/warm/stray_sets.hpp"
#include "actors/health/conditions/owned_condition.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::health {

result<std::vector<condition>> find_blocked_replications(const records::reader& state) {
  using enum replication_state;
  std::vector<condition> found;
  WEIR_TRY(const auto all, state.list<replication>());
  for (const auto& each : all) {
    const auto& r = each.value;
    const bool is_paused = r.state == paused && (r.total == 0 || r.completed < r.total);
    const bool is_idle = r.state == active && r.problem.any() && r.pending_deals == 0;
    if (r.single_deal || !(is_paused || is_idle || r.state == failed))
      continue;
    const auto why =
        is_paused ? problem{errc::precondition, "The replication is paused, and lacks copies."} : r.problem;
    WEIR_TRY(auto made, owned_condition(state, condition_code::data_blocked,
                                        {{"replication", r.id, r.id, r.owner, why, "weir rep list"}, 1}));
    made.remedy = is_idle ? "Do what the message says. `weir rep status " + r.id + "` has the details."
                          : "Remove the cause, if there is one, and run `weir rep resume " + r.id + "`.";
    made.progress = r.active_deals;
    WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
    const bool may_pass = is_idle && !(set && set->value.state == dataset_state::failed);
    made.is_pending = may_pass;
    made.ageing = is_paused ? ageing::none : may_pass ? ageing::running_time : ageing::calendar;
    found.push_back(std::move(made));
  }
  return found;
}

result<std::vector<condition>> find_blocked_preparations(const records::reader& state) {
  std::vector<condition> found;
  WEIR_TRY(const auto sets, state.list<dataset>());
  WEIR_TRY(const auto replications, state.list<replication>());
  for (const auto& each : sets) {
    const auto& set = each.value;
    const auto replicates_it = [&set](const stored<replication>& r) {
      return r.value.dataset == set.id && !r.value.single_deal && r.value.state != replication_state::removed;
    };
    if (set.problem.code != errc::disk_full
        || (set.state != dataset_state::active && set.state != dataset_state::failed)
        || std::ranges::any_of(replications, replicates_it))
      continue;
    WEIR_TRY(auto made, owned_condition(state, condition_code::data_blocked,
                                        {{"dataset", set.id, set.name, set.owner, set.problem, "weir prep list"}, 1}));
    made.remedy = set.state == dataset_state::failed
                      ? "Free space on the disk of the data folder, and run `weir prep resume DATASET`."
                      : "Free space on the disk of the data folder, or run `weir rep start --dataset-id DATASET`.";
    made.ageing = ageing::calendar;
    found.push_back(std::move(made));
  }
  return found;
}

result<std::vector<condition>> find_stray_sets(const records::reader& state, epoch head) {
  std::vector<condition> found;
  WEIR_TRY(const auto sets, warm::find_undrained_sets(state, head));
  for (const auto& set : sets) {
    const auto number = std::to_string(set.data_set);
    auto& made = found.emplace_back(condition::of(
        condition_code::warm_account, "node", "warm storage",
        {errc::precondition, "The data set " + number + " at " + filecoin::to_text(set.provider)
                                 + " costs its monthly fee, and its pieces cannot move to fuller sets."}));
    made.id += ":stray-set-" + number;
    made.severity = severity::notice;
    made.remedy =
        "No data is at risk. The node tries daily, and moves them once the other providers take them, the free "
        "funds suffice, and a year of the fee pays for it.";
  }
  return found;
}

result<std::vector<condition>> find_held_deletions(const records::reader& state, unix_ms now, epoch head) {
  constexpr epoch_delta warning_age = 14 * epochs_per_day; // a plain file can wait a week for the catalog
  std::vector<condition> found;
  WEIR_TRY(const auto all, collections::oldest_held_deletions(state));
  for (const auto& oldest : all) {
    const auto age = std::max<epoch_delta>((now.value - oldest.time.value) / 1000 / epoch_seconds,
                                           oldest.at == no_epoch ? 0 : head - oldest.at);
    WEIR_TRY(const auto parent, state.find<collection>(oldest.removed.entry.collection));
    if (!parent)
      continue;
    const auto& c = parent->value;
    const problem why{errc::precondition, "The deletion of " + oldest.removed.entry.path + " is held back. "
                                              + collections::hold_reason(oldest)};
    WEIR_TRY(auto made, owned_condition(state, condition_code::deletion_held,
                                        {{"collection", c.id.value, c.name, c.owner, why, "weir store held"}, 1}));
    made.since = oldest.time;
    made.collection = c.name;
    made.progress = static_cast<std::uint64_t>(oldest.time.value);
    made.is_pending = age < max_delay;
    made.ageing = age >= warning_age ? ageing::running_time : ageing::none;
    made.aged_severity = severity::warning;
    if (!accounts::is_operator(c.owner))
      made.remedy = "`weir status COLLECTION` shows why. To give up the copies all the same, the operator can run "
                    "`weir store release "
                    + c.id.value + "`.";
    found.push_back(std::move(made));
  }
  return found;
}

} // namespace weir::health
