#pragma once
// The powergate's logic (internal to actors/ffs; see powergate.hpp).
#include "actors/ffs/cold/imports.hpp"
#include "actors/ffs/instances/powergate.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::ffs {

struct powergate_state {
  explicit powergate_state(powergate_actor::pointer self) : self{self} {}

  using push_promise = caf::typed_response_promise<push_answer>;
  using content_promise = caf::typed_response_promise<content>;
  using done_promise = caf::typed_response_promise<nothing>;

  // powergate.cpp: what the owner asks becomes an order for the scheduler
  result<std::shared_ptr<const instance>> own();
  result<wiring> wired();
  result<wiring> wiring_of(const instance& i) const;
  result<scheduler_actor> scheduler_of(const job_id& id);
  struct order {
    enqueue wish;
    wiring to;
  };
  result<order> order_of(const push_config& m);
  result<enqueue> wish_of(const replace_cid& m) const;
  caf::result<push_answer> push(const push_config& m);
  push_promise push_verified(order made);
  caf::result<push_answer> replace(const replace_cid& m);
  caf::result<nothing> remove(const remove_cid& m);
  caf::result<job> cancel(const cancel_job& m);
  // powergate_imports.cpp: deals that somebody made
  push_promise push_with_imports(const push_config& m, enqueue wish);
  status check_imports(const push_config& m, const cid_config& config) const;
  void look_up(std::shared_ptr<import_order> order, std::vector<deal_id> left, enqueue wish, push_promise answer);
  void adopt_deals(std::shared_ptr<import_order> order, enqueue wish, push_promise answer);
  // powergate_blocks.cpp: blocks that a hot layer outside has, or finds
  result<std::optional<content>> here(const cid& id) const;
  content_promise stage(const stage_cid& m);
  void refresh(const content& known, content_promise answer);
  void fetch(const hot_layer_actor& from, const hot_get& what, content_promise answer);
  done_promise bring(const cid& id);
  void bring_from(const hot_layer_actor& layer, const hot_get& what);

  static constexpr const char* name = "powergate";
  powergate_actor::pointer self;
  domain d;
  instance_id of;
  gate_parts parts;
  std::map<cid, std::vector<done_promise>> bringing;

private:
  std::shared_ptr<const instance> read_;
  revision read_at_; ///< nothing was committed since
};

} // namespace weir::ffs
