#pragma once
// Powergate: one actor for each instance of FFS. It turns what the owner
// asks into jobs of the scheduler that the instance is wired to.
//
// in:  push_config, replace_cid, remove_cid, cancel_job, stage_cid, bring_hot
// out: enqueue and the rest, to the instance's scheduler
// Survives a restart: nothing; configs and defaults are records.
#include "actors/ffs/hot/layers.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/ffs.hpp"
#include "messages/actors/store.hpp"

namespace weir::ffs {

/// A scheduler that an instance can be wired to.
struct wiring {
  scheduler_actor scheduler;
  hot_layer_set layers;
  token_amount max_price{};
};
using schedulers = std::map<std::string, wiring>;

struct gate_parts {
  schedulers known;
  content_actor contents;
  config_limits limits;
  chain_actor chain; ///< null without a network
  keeper_actor keeper;
};

powergate_actor spawn_powergate(caf::actor_system& system, domain d, instance_id of, gate_parts parts);

/// Gives the powergate of an instance; starts it when it is first asked for.
manager_actor spawn_manager(caf::actor_system& system, domain d, gate_parts parts);

} // namespace weir::ffs
