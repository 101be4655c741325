// What each actor of FFS is given. Each scheduler has a cold layer of its own.
#include "actors/ffs/cold/cold_fil.hpp"
#include "actors/ffs/hot/hot_store.hpp"
#include "actors/ffs/instances/powergate.hpp"
#include "actors/ffs/jobs/history.hpp"
#include "actors/ffs/jobs/job_alarm.hpp"
#include "actors/ffs/scheduler/scheduler.hpp"
#include "actors/ffs/webhooks/webhooks.hpp"
#include "actors/tree_grower.hpp"

namespace weir {

void tree_grower::add_ffs(const add_child& add) {
  add(hot_store_child, "hot_store", runs_ffs(), [](tree_grower& g) {
    return as_child(ffs::spawn_hot_store(g.system_, g.domain_of(), g.ledger_, g.of<keeper_actor>(keeper_child)));
  });
  for (std::size_t i = 0; i < options_.ffs.schedulers.size(); ++i)
    add_scheduler(add, i);
  add(manager_child(), "ffs_manager", runs_ffs(), [](tree_grower& g) {
    ffs::gate_parts parts{{},
                          g.of<content_actor>(content_child),
                          g.options_.ffs.limits,
                          g.parts_.chain,
                          g.of<keeper_actor>(keeper_child)};
    for (std::size_t i = 0; i < g.options_.ffs.schedulers.size(); ++i)
      parts.known[g.options_.ffs.schedulers[i].name] = {g.of<ffs::scheduler_actor>(g.scheduler_child(i)),
                                                        g.layers_of(i)};
    return as_child(ffs::spawn_manager(g.system_, g.domain_of(), std::move(parts)));
  });
  add(job_alarm_child, "job_alarm", runs_ffs(), [](tree_grower& g) {
    return as_child(ffs::spawn_job_alarm(g.system_, g.domain_of(), g.options_.ffs.stuck_after));
  });
  add(history_child, "ffs_history", runs_ffs(),
      [](tree_grower& g) { return as_child(ffs::spawn_history(g.system_, g.domain_of(), g.options_.ffs.history)); });
  add(eraser_child, "eraser", true,
      [](tree_grower& g) { return as_child(ffs::spawn_eraser(g.system_, g.domain_of())); });
  add(webhooks_child, "webhooks", delivers(),
      [](tree_grower& g) { return as_child(ffs::spawn_webhooks(g.system_, g.domain_of(), g.parts_.poster)); });
}

void tree_grower::add_scheduler(const add_child& add, std::size_t i) {
  auto& name = options_.ffs.schedulers[i].name;
  add(cold_child(i), "cold_fil of " + name, runs_ffs(), [i](tree_grower& g) {
    ffs::cold_fil_parts parts{g.ledger_, g.of<content_actor>(content_child), g.makes_deals()};
    return as_child(ffs::spawn_cold_fil(g.system_, g.domain_of(), std::move(parts), g.options_.ffs.schedulers[i]));
  });
  add(scheduler_child(i), "scheduler " + name, runs_ffs(), [i](tree_grower& g) {
    ffs::scheduler_parts parts{g.layers_of(i),
                               g.of<ffs::cold_layer_actor>(g.cold_child(i)),
                               g.of<content_actor>(content_child),
                               {},
                               g.copy_checker()};
    for (auto& s : g.options_.ffs.schedulers)
      parts.known.push_back(s.name);
    return as_child(ffs::spawn_scheduler(g.system_, g.domain_of(), std::move(parts), g.options_.ffs.schedulers[i]));
  });
}

/// What the configuration names was checked before; nothing else is left for a name that is not there.
ffs::hot_layer_set tree_grower::layers_of(std::size_t i) const {
  ffs::hot_layer_set set{parts_.hot_layers, options_.ffs.schedulers[i].hot};
  set.all[ffs::own_layer] = of<ffs::hot_layer_actor>(hot_store_child);
  if (!set.all.contains(set.mine))
    set.mine = ffs::own_layer;
  return set;
}

} // namespace weir
