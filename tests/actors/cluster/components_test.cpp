// The methods of the components, on a member whose consensus is the plain record store and whose peers never answer.
#include "actors/cluster/replication/components.hpp"

#include "actors/cluster/replication/pins.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::cluster::component_tests {

caf::behavior lone_consensus() {
  return {[](const register_method&) {}, [](const watch_leadership&) {}, [](wait_until_ready) { return nothing{}; },
          [](const peer_call&) -> caf::result<peer_reply> { return to_caf(fail(errc::unreachable)); }};
}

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

struct cluster_components : test::domain_fixture {
  void dress(tree_parts& given) override {
    transaction_builder t;
    t.put(member{.id = "self", .name = "self", .addresses = {"/ip4/192.0.2.1/tcp/1"}});
    t.put(member{.id = "other", .name = "other", .draining = true});
    ASSERT_TRUE(ask<committed_ptr>(store, atom::commit_v, t.take()));
    stand_in = sys.spawn(lone_consensus);
    context->self = "self";
    context->consensus = caf::actor_cast<consensus_actor>(stand_in);
    context->peers = caf::actor_cast<peer_rpc_actor>(stand_in);
    context->caught_up = true;
    context->replication = std::make_shared<replication_context>();
    context->replication->parts = std::make_shared<components>();
    parts().probes.usage = [] { return repo_usage{7, 1000}; };
    parts().probes.swarm_peers = [] { return std::vector<std::string>{"neighbour"}; };
    parts().probes.settings = {{"replication", "3"}};
    given.cluster = context;
    given.ipfs_network = network;
  }
  void undress() override {
    stop(std::exchange(stand_in, {}));
    context->replication.reset();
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

  caf::actor stand_in;
  std::shared_ptr<cluster_context> context = std::make_shared<cluster_context>();
  std::shared_ptr<one_block_network> network = std::make_shared<one_block_network>();
  const owner_id owner{"local"};
  const cid root = *cid::parse("bafkreicjnlfibzgy6kp3r2gnqfwdv62i2pyqhfylhixocyambdfgomtn5y");
  const object_id id = pin_object(owner, root);
};

TEST_F(cluster_components, the_tracker_recovers_syncs_and_untracks_a_pin) {
  start();
  EXPECT_EQ(state(), "remote");
  commit([&](auto& t) { return replicate(*context, *records->snapshot(), {id, owner, root}, false, t); });
  EXPECT_EQ(state(), "failed");
  network->has_block = true;
  EXPECT_TRUE(ask<pin_info>(parts().tracker, atom::sync_pins_v, tracked{id}));
  EXPECT_EQ(state(), "failed") << "it waits for its back-off";
  EXPECT_TRUE(ask<pin_info>(parts().tracker, atom::recover_v, tracked{id}));
  EXPECT_EQ(ask<pin_info_list>(parts().tracker, atom::list_v, tracked{})->items.at(0).state, "held");
  EXPECT_EQ(pinned(), std::vector{root.text()});

  network->has_block = false;
  ASSERT_TRUE(parts().pins->remove({owner, root}));
  EXPECT_TRUE(tell(parts().tracker, atom::sync_pins_v));
  EXPECT_EQ(state(), "failed");
  network->has_block = true;
  EXPECT_TRUE(tell(parts().tracker, atom::recover_v));
  EXPECT_EQ(state(), "held");

  caf::anon_send(parts().tracker, atom::untrack_v, tracked{id});
  EXPECT_EQ(state(), "held") << "the records still want it";
  commit([&](auto& t) { return remove_pin_object(*records->snapshot(), id, "test", t); });
  EXPECT_EQ(state(), "remote");
  EXPECT_TRUE(pinned().empty());
  EXPECT_FALSE(blocks->has(root));
}

TEST_F(cluster_components, the_connector_and_the_informers_describe_the_member) {
  start();
  const auto& connector = parts().connector;
  EXPECT_EQ(ask<ipfs_identity>(connector, atom::identify_v)->addresses.at(0), "/ip4/192.0.2.1/tcp/1/p2p/self");
  EXPECT_EQ(ask<byte_count>(connector, atom::free_space_v)->bytes, 1000U);
  EXPECT_EQ(ask<byte_count>(connector, atom::repo_size_v)->bytes, 7U);
  EXPECT_EQ(ask<text_list>(connector, atom::swarm_v)->items.at(0), "neighbour");
  EXPECT_EQ(ask<text_list>(connector, atom::config_key_v, std::string{"replication"})->items.at(0), "3");
  EXPECT_FALSE(ask<text_list>(connector, atom::config_key_v, std::string{"other"}));
  EXPECT_TRUE(tell(connector, atom::dial_v));
  EXPECT_EQ(*ask<std::string>(parts().informers[0], atom::identify_v), "freespace");
  EXPECT_EQ(ask<metric>(parts().informers[0], atom::get_v)->value, "1000");
}

TEST_F(cluster_components, the_monitor_keeps_metrics_of_members_and_the_allocator_ranks_them) {
  start();
  auto latest = [&] { return ask<metric_list>(parts().monitor, atom::list_v, std::string{"load"})->items; };
  caf::anon_send(parts().monitor, atom::log_metric_v, metric{"load", "other", "2"});
  caf::anon_send(parts().monitor, atom::broadcast_v, metric{"load", "self", "1"});
  ASSERT_EQ(latest().size(), 2U);
  EXPECT_FALSE(latest()[0].valid) << "the other member has never answered";
  caf::anon_send(parts().monitor, atom::remove_v, member_id{"other"});
  EXPECT_EQ(latest().at(0).value, "1");

  const allocation_request request{
      id, {}, {{.member = {.id = "silent"}}, {.member = {.id = "up"}, .responsive = true}}, {}};
  EXPECT_EQ(ask<text_list>(parts().allocator, request)->items, (std::vector<std::string>{"up", "silent"}));
}

} // namespace weir::cluster::component_tests
