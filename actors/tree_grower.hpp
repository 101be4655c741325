#pragma once
// How the tree is grown (internal to actors; see tree.hpp).
#include "actors/checks/copy_checker.hpp"
#include "actors/checks/transfer_meter.hpp"
#include "actors/content/ledger.hpp"
#include "actors/content/pin_copy.hpp"
#include "actors/ffs/hot/layers.hpp"
#include "actors/pieces/restorer.hpp"
#include "actors/pieces/shelf.hpp"
#include "actors/support/supervisor.hpp"
#include "actors/tree.hpp"

namespace weir {

class tree_grower {
public:
  tree_grower(caf::actor_system& system, tree_parts parts, tree_options options);
  tree grow();

private:
  /// Children in the order in which they start; they end in the reverse one. An
  /// actor is behind the ones that it uses.
  enum child : std::size_t {
    timer_child,
    ticker_child,
    alert_log_child,
    wallet_child,
    selector_child,
    builder_child,
    host_child,
    prover_child,
    restorer_child,
    dropper_child,
    mender_child,
    rollup_child,
    transfer_monitor_child,
    copy_checker_child,
    maker_child,
    tracker_child,
    watcher_child,
    checker_child,
    processor_child,
    creator_child,
    gc_child,
    retriever_child,
    keeper_child,
    content_child,
    hot_store_child,
    job_alarm_child,
    history_child,
    eraser_child,
    webhooks_child,
    first_scheduler_child, ///< for each scheduler its cold layer and itself; behind them the manager
  };

  using starter = std::function<caf::strong_actor_ptr(tree_grower&)>;
  /// `runs`: whether a node of this role has it.
  using add_child = std::function<void(child which, std::string name, bool runs, starter start)>;

  // Which children there are.
  std::size_t child_count() const { return manager_child() + 1; }
  child cold_child(std::size_t i) const { return child{first_scheduler_child + 2 * i}; }
  child scheduler_child(std::size_t i) const { return child{first_scheduler_child + 2 * i + 1}; }
  child manager_child() const { return cold_child(options_.ffs.schedulers.size()); }
  /// Its jobs take bytes in and make deals of them.
  bool runs_ffs() const { return options_.api && options_.core; }
  bool delivers() const { return runs_ffs() && parts_.poster; }
  bool makes_deals() const { return options_.core && parts_.chain && parts_.carrier && parts_.fetcher; }

  // tree.cpp
  std::vector<child_spec> specs(const std::vector<caf::strong_actor_ptr>& relays);
  void hear_store();
  tree handles() const;

  // tree_children.cpp: what each child is given
  void add_below(const add_child& add);
  void add_deals(const add_child& add);
  void add_above(const add_child& add);
  domain domain_of() const;

  // tree_ffs.cpp: the same for those of FFS
  void add_ffs(const add_child& add);
  void add_scheduler(const add_child& add, std::size_t i);
  ffs::hot_layer_set layers_of(std::size_t i) const;

  template <class Handle>
  Handle of(child which) const {
    return caf::actor_cast<Handle>(relays_[which]);
  }
  /// Null without a network.
  restorer_actor restorer() const { return parts_.fetcher ? of<restorer_actor>(restorer_child) : restorer_actor{}; }
  bool checks_copies() const { return parts_.chain && parts_.fetcher; }
  /// Null without a network.
  copy_checker_actor copy_checker() const {
    return checks_copies() ? of<copy_checker_actor>(copy_checker_child) : copy_checker_actor{};
  }

  caf::actor_system& system_;
  tree_parts parts_;
  tree_options options_;
  pin_copy pins_;
  std::shared_ptr<block_ledger> ledger_;
  std::shared_ptr<piece_shelf> shelf_;
  std::shared_ptr<transfer_meter> meter_ = std::make_shared<transfer_meter>(parts_.records);
  std::shared_ptr<domain_clock> clock_ = std::make_shared<domain_clock>();
  std::shared_ptr<std::atomic<bool>> stopping_ = std::make_shared<std::atomic<bool>>(false);
  std::vector<caf::strong_actor_ptr> relays_;
};

/// What a starter gives the supervisor.
template <class Handle>
caf::strong_actor_ptr as_child(Handle handle) {
  return caf::actor_cast<caf::strong_actor_ptr>(handle);
}

} // namespace weir
