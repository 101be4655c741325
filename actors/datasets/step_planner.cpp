#include "actors/datasets/step_planner.hpp"

#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::datasets {

lease_key lease_of(const preparation_task& task) {
  return {task.set.id, task.step == preparation_step::generating ? task.planned.index + 1 : 0};
}

bool step_planner::is_in_use(const lease_key& key) const {
  return awaiting_copies.contains(key)
         || std::ranges::any_of(workers, [&key](const auto& task) { return task && lease_of(*task) == key; });
}

bool step_planner::is_available(const records::reader& state, const lease_key& key) const {
  return !cluster || (!awaiting_copies.contains(key) && is_lease_available(*cluster, state, key));
}

/// Returns whether a generation is leased. Chooses one whose CAR is done and whose lease is left over.
bool step_planner::has_leased_generations(const records::reader& state, preparation_task& task) const {
  bool any = false;
  for (const auto& lease : cluster ? leases_of(state, task.set.id) : std::vector<preparation_lease>{}) {
    const lease_key key{lease.dataset, lease.step};
    const auto g = lease.step == 0 ? fail(errc::not_found) : state.get<generation>({lease.dataset, lease.step - 1});
    any = any || g.ok();
    if (g && g->value.done() && is_available(state, key) && !is_in_use(key)) {
      task.step = preparation_step::generating;
      task.planned = g->value;
    }
  }
  return any;
}

std::vector<preparation_task*> step_planner::tasks_of(const std::string& id) const {
  std::vector<preparation_task*> found;
  for (const auto& task : workers)
    if (task && task->set.id == id)
      found.push_back(task.get());
  return found;
}

bool step_planner::may_start(const dataset& set) const {
  bool any_cancelled = false;
  for (auto* task : tasks_of(set.id)) {
    const bool stopped = set.state == dataset_state::paused || set.state == dataset_state::removed;
    if (task->step != preparation_step::removing && (stopped || task->set.scan != set.scan))
      task->cancelled = true;
    any_cancelled = any_cancelled || task->cancelled;
  }
  return !any_cancelled && (set.state == dataset_state::active || set.state == dataset_state::removed);
}

/// Leaves `task` idle if the data set has nothing for a worker at the moment.
status step_planner::choose_step(const records::reader& state, dataset_work& w, preparation_task& task) const {
  using enum preparation_step;
  const auto& set = task.set;
  const auto running = tasks_of(set.id);
  const bool leased = set.state != dataset_state::removed && has_leased_generations(state, task);
  if (task.step != idle)
    return {};
  const bool may_lead = is_available(state, {set.id, 0});
  if (set.state == dataset_state::removed || (set.scanned && set.generated == set.generations)) {
    const bool wait = !running.empty() || leased || !may_lead;
    task.step = wait ? idle : set.state == dataset_state::removed ? removing : indexing;
    return {};
  }
  if (!set.scanned && may_lead && std::ranges::none_of(running, [](auto* other) { return other->step == scanning; })) {
    task.step = scanning;
    task.scan = w.scan;
    return {};
  }
  // A failed step resets `started_until` before it frees its worker, so the key must not move past a running step.
  bool has_passed_running = false;
  const auto take = [&](const stored<generation>& g) {
    const auto same = [&g](auto* other) {
      return other->step == preparation_step::generating && other->planned.index == g.value.index;
    };
    const bool is_running = std::ranges::any_of(running, same);
    has_passed_running = has_passed_running || is_running;
    if (!has_passed_running)
      w.started_until = records::table_of<generation>::encoded_key(g.value);
    if (g.value.done() || is_running || !is_available(state, {set.id, g.value.index + 1}))
      return true;
    task.step = preparation_step::generating;
    task.planned = g.value;
    return false;
  };
  return state.each<generation>(take, {records::encode_prefix(set.id), std::string{w.started_until}});
}

std::shared_ptr<preparation_task> step_planner::next_task(const records::reader& state) {
  std::vector<dataset> ready;
  std::erase_if(work, [&](const auto& item) {
    const auto set = state.get<dataset>(item.first);
    if (!set || !may_start(set->value))
      return tasks_of(item.first).empty();
    if (item.second.may_work)
      ready.push_back(set->value);
    return false;
  });
  std::ranges::sort(ready, {}, [this](const dataset& set) { return work[set.id].last_turn; });
  for (const auto& set : ready) {
    auto task = std::make_shared<preparation_task>();
    task->set = set;
    auto& w = work[set.id];
    if (const auto chosen = choose_step(state, w, *task); !chosen)
      spdlog::error("data set {}: cannot read its generations: {}", set.name, to_string(chosen.error()));
    if (task->step != preparation_step::idle) {
      w.last_turn = ++turns_;
      return task;
    }
  }
  return nullptr;
}

} // namespace weir::datasets
