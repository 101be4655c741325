#include "actors/datasets/pruning.hpp"

#include "actors/datasets/dataset_rules.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/gate/release_gate.hpp"

#include <algorithm>

namespace weir::datasets {

task<dataset> dataset_rules::prune(const request_context& c, const prune_dataset_request& q) {
  WEIR_CO_TRY(auto set, visible_dataset(c.who, *newest(), q.id));
  const auto build = [this, &set, id = set.id,
                      scan = set.scan + 1](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, find_dataset(state, id));
    set = before.value;
    if (set.scan >= scan)
      return t;
    if (set.state != dataset_state::completed)
      return fail(errc::precondition, "The preparation is not complete. Wait for it, or resume it first.", set.name);
    WEIR_TRY(auto options, options_of(state, id));
    options.prune_scan = set.scan = scan;
    set.state = dataset_state::active;
    make_due(set.wait, now());
    t.put(options);
    update_dataset(before, set, event_kind::dataset_changed, t);
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  co_return set;
}

result<unneeded_cars> prune_cars(const task_environment& env, const dataset& set, std::vector<catalog_car>& cars,
                                 const interruption& check) {
  WEIR_TRY(auto found, find_unneeded_cars(env.folder / set.id, cars, check));
  if (found.manifests.empty())
    return found;
  std::erase_if(
      cars, [&found](const catalog_car& car) { return car.is_path_list() || found.manifests.contains(car.manifest); });
  if (!found.path_list.empty()) {
    WEIR_CHECK(share_list(env.d, env.folder, set.id, found.path_list));
    cars.push_back({set.scan, found.path_list});
  }
  return found;
}

status record_pruning(const domain& d, const records::reader& state, dataset& set, const unneeded_cars& pruned,
                      transaction_builder& t) {
  if (pruned.manifests.empty())
    return {};
  set.path_list = pruned.path_list;
  set.path_list_scan = set.scan;
  WEIR_TRY(const auto generations, generations_of(state, set.id));
  std::set<content_id> leaving;
  for (const auto& [g, written] : generations)
    if (pruned.manifests.contains(g.manifest)) {
      t.erase(g);
      leaving.insert(g.content);
      set.generations = --set.generated;
    }
  for (const auto& [g, written] : generations)
    if (!pruned.manifests.contains(g.manifest))
      leaving.erase(g.content);
  for (const auto& id : leaving) {
    WEIR_TRY(const auto decision, release_gate(d, state).unreplicated_car(id));
    if (decision.permit)
      WEIR_CHECK(drop_content(*decision.permit, state, id, d.clock->now(), d.world.wall(), t));
    else
      t.put(dataset_content{id, set.id, false}); // the gate reads the mark's revision
  }
  WEIR_TRY(auto options, options_of(state, set.id));
  WEIR_TRY(const auto indexes, indexes_of(state, set.id));
  options.indexes_before_prune.clear();
  for (const auto& index : indexes)
    if (index.id != set.index_content && !index.terms.round.empty())
      options.indexes_before_prune.push_back(index.id);
  t.put(options);
  return {};
}

} // namespace weir::datasets
