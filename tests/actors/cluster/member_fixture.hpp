#pragma once
// The member "self" of a cluster of two. Its consensus is the plain record store, and the member "other" is a stand-in.
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/model/replicas/pins.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::cluster::member_tests {

/// Delivers DAGs of one block.
struct one_block_network : dag_fetcher {
  result<dag_totals> fetch(const dag_request& request, const std::stop_token& /*stop*/) override {
    if (!has_block)
      return fail(errc::not_found, "No peer has it.");
    WEIR_CHECK(request.sink->put(request.root, as_bytes("block")));
    return dag_totals{1, 5};
  }
  void offer_new_blocks() override {}

  bool has_block = false;
};

/// What the stand-in does, and what it has received.
struct cluster_world {
  bool other_responds = false; ///< it answers each heartbeat with the same one
  bool is_elected = false;     ///< what the consensus says of this member
  status other_verifies;
  std::size_t verifications = 0, dials = 0;
  std::vector<std::size_t> pin_batches, unpin_batches; ///< their sizes
  std::vector<member_id> removed;
  std::map<std::string, peer_handler> methods;
  std::map<std::string, std::function<result<peer_reply>(const std::string& body)>> other_serves; ///< by method
};

inline caf::result<batch_outcomes> commit_each(caf::event_based_actor* self, const record_store_actor& store,
                                               const commit_batch& batch) {
  auto promise = self->make_response_promise<batch_outcomes>();
  auto outcomes = std::make_shared<batch_outcomes>();
  auto add = [promise, outcomes, count = batch.items.size()](const status& outcome) mutable {
    outcomes->items.push_back(outcome);
    if (outcomes->items.size() == count)
      promise.deliver(*outcomes);
  };
  for (const auto& t : batch.items)
    self->request(store, std::chrono::minutes{60}, atom::commit_v, t)
        .then([add](const committed_ptr&) mutable { add({}); },
              [add](const caf::error& e) mutable { add(from_caf(e)); });
  return promise;
}

inline caf::result<peer_reply> call_member(caf::event_based_actor* self, cluster_world& world, const peer_call& call) {
  if (call.to == "self") {
    auto promise = self->make_response_promise<peer_reply>();
    self->request(world.methods.at(call.method), std::chrono::minutes{60}, peer_request{"self", call.method, call.body})
        .then([promise](const peer_reply& answer) mutable { promise.deliver(answer); },
              [promise](const caf::error& e) mutable { promise.deliver(e); });
    return promise;
  }
  if (!world.other_responds)
    return to_caf(fail(errc::unreachable));
  if (call.method == "PeerMonitor.LogMetric")
    self->request(world.methods.at(call.method), std::chrono::minutes{60},
                  peer_request{"other", call.method, call.body})
        .then([](const peer_reply&) {}, [](const caf::error&) {});
  if (const auto serve = world.other_serves.find(call.method); serve != world.other_serves.end())
    return reply(serve->second(call.body));
  world.verifications += call.method == verify_method ? 1 : 0;
  if (call.method == verify_method && !world.other_verifies)
    return to_caf(world.other_verifies.error());
  return peer_reply{};
}

inline caf::behavior stand_in_cluster(caf::event_based_actor* self, cluster_world* world,
                                      const record_store_actor& store,
                                      const std::shared_ptr<records::record_store>& records) {
  return {
      [world](const register_method& request) { world->methods[request.method] = request.handler; },
      [](const watch_leadership&) {},
      [world](get_leader) { return leadership{.leading = world->is_elected}; },
      [](wait_until_ready) { return nothing{}; },
      [](wait_for_sync) { return nothing{}; },
      [records](get_state) { return shared_state{records->snapshot()}; },
      [world](const remove_peer& request) {
        world->removed.push_back(request.id);
        return nothing{};
      },
      [self, store](const commit_batch& batch) { return commit_each(self, store, batch); },
      [self, store, world](const log_pin& batch) {
        world->pin_batches.push_back(batch.items.size());
        return commit_each(self, store, batch);
      },
      [self, store, world](const log_unpin& batch) {
        world->unpin_batches.push_back(batch.items.size());
        return commit_each(self, store, batch);
      },
      [self, world](const peer_call& call) { return call_member(self, *world, call); },
  };
}

struct member_fixture : test::service_fixture {
  void dress(tree_parts& given) override {
    if (all<member>().empty()) {
      transaction_builder t;
      t.put(member{.id = "self", .name = "self", .addresses = {"/ip4/192.0.2.1/tcp/1"}});
      t.put(member{.id = "other", .name = "second", .draining = other_drains});
      ASSERT_TRUE(ask<committed_ptr>(store, atom::commit_v, t.take()));
    }
    stand_in = sys.spawn(stand_in_cluster, &world, gate, records);
    context->self = "self";
    context->consensus = caf::actor_cast<consensus_actor>(stand_in);
    context->peers = caf::actor_cast<peer_rpc_actor>(stand_in);
    context->caught_up = true;
    context->replication = std::make_shared<replication_context>();
    context->replication->parts = std::make_shared<components>();
    parts().probes.usage = [] { return repo_usage{7, 1000}; };
    parts().probes.swarm_peers = [] { return std::vector<std::string>{"neighbour"}; };
    parts().probes.connect = [this](const std::string&) { ++world.dials; };
    parts().probes.settings = {{"replication", "3"}};
    given.cluster = context;
    given.ipfs_network = network;
  }
  void undress() override {
    stop(std::exchange(stand_in, {}));
    world.methods.clear();
    context->replication.reset();
  }

  /// Starts with another member that responds and takes copies, and a network that has the block.
  void start_healthy() {
    other_drains = false;
    world.other_responds = network->has_block = true;
    start();
  }
  /// Makes this member the leader, or with false a follower.
  void lead(bool leading = true) {
    world.is_elected = leading;
    commit([&](transaction_builder& t) {
      t.put(leader{leading ? "self" : "other", ++term, unix_ms{wall}});
      return status{};
    });
    const auto elected = *records->snapshot()->get<leader>("leader");
    caf::anon_send(domain_tree.supervisor,
                   leadership{elected.value.id, leading, true, leading ? elected.rev : revision{}});
    run();
    heads();
  }
  void pass_seconds(int count) {
    for (int i = 0; i < count; ++i) {
      wall += 1000;
      advance(std::chrono::seconds{1});
    }
  }

  components& parts() const { return components_of(*context); }
  std::string state() { return ask<pin_info>(parts().tracker, atom::status_v, tracked{id}).value_or({}).state; }
  std::vector<std::string> pinned() { return ask<text_list>(parts().connector, list_ipfs_pins{}).value_or({}).items; }

  void commit(const std::function<status(transaction_builder&)>& fill) {
    transaction_builder t;
    ASSERT_TRUE(fill(t));
    ASSERT_TRUE(ask<committed_ptr>(store, atom::commit_v, t.take()));
    run();
  }
  /// Pins the block with one copy, on this member.
  void hold_only_copy() {
    replicated_object wanted{.id = id, .owner = owner, .root = root, .min_copies = 1, .max_copies = 1};
    wanted.allocations = {"self"};
    commit([&](auto& t) { return replicate(*context, *records->snapshot(), wanted, false, t); });
    ASSERT_EQ(state(), "held");
  }
  void record_copy_of_other() {
    commit([&](transaction_builder& t) {
      t.put(replica{.object = id, .member = "other"});
      t.say(event_kind::replica_stored, id.value, owner, {records::fact("member", std::string{"other"})});
      return status{};
    });
  }

  bool other_drains = true;
  std::uint64_t term = 0;
  cluster_world world;
  caf::actor stand_in;
  std::shared_ptr<cluster_context> context = std::make_shared<cluster_context>();
  std::shared_ptr<one_block_network> network = std::make_shared<one_block_network>();
  const owner_id owner{"local"};
  const cid root = *cid::parse("bafkreicjnlfibzgy6kp3r2gnqfwdv62i2pyqhfylhixocyambdfgomtn5y");
  const object_id id = pin_object(owner, root);
};

} // namespace weir::cluster::member_tests
