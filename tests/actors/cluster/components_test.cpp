// The methods of the components.
#include "tests/actors/cluster/member_fixture.hpp"

#include "actors/store/holdings/shared_pin_set.hpp"

namespace weir::cluster::component_tests {

using cluster_components = member_tests::member_fixture;

TEST_F(cluster_components, the_tracker_recovers_syncs_and_untracks_a_pin) {
  start();
  EXPECT_EQ(state(), "remote");
  commit([&](auto& t) { return replicate(*context, *records->snapshot(), {id, owner, root}, false, t); });
  EXPECT_EQ(state(), "failed");
  network->has_block = true;
  EXPECT_FALSE(ask<pin_info>(parts().tracker, atom::sync_pins_v, tracked{id})) << "there is no copy to verify";
  EXPECT_EQ(state(), "failed") << "it waits for its back-off";
  EXPECT_TRUE(ask<pin_info>(parts().tracker, atom::recover_v, tracked{id}));
  EXPECT_EQ(ask<pin_info_list>(parts().tracker, list_statuses{})->items.at(0).state, "held");
  EXPECT_TRUE(ask<pin_info>(parts().tracker, atom::sync_pins_v, tracked{id}));
  EXPECT_EQ(pinned(), std::vector{root.text()});

  network->has_block = false;
  ASSERT_TRUE(parts().pins->remove({owner, root}));
  EXPECT_TRUE(tell(parts().tracker, atom::sync_pins_v));
  EXPECT_EQ(state(), "failed");
  network->has_block = true;
  EXPECT_TRUE(tell(parts().tracker, atom::recover_v));
  EXPECT_EQ(state(), "held");

  EXPECT_TRUE(tell(parts().tracker, atom::untrack_v, tracked_list{{id}}));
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

TEST_F(cluster_components, metrics_reach_the_monitor_and_the_ipfs_nodes_are_connected) {
  start_healthy();
  auto free_space = [&] { return ask<metric_list>(parts().monitor, atom::list_v, std::string{"freespace"})->items; };
  ASSERT_EQ(free_space().size(), 2U) << "the first value is published without a heartbeat";
  EXPECT_EQ(world.dials, 1U);
  parts().probes.usage = [] { return repo_usage{8, 999}; };
  pass_seconds(static_cast<int>(3 * context->settings.metric_interval_ms / 1000));
  EXPECT_EQ(free_space().at(1).value, "999");
  EXPECT_EQ(world.dials, 1U) << "the addresses have not changed";
}

} // namespace weir::cluster::component_tests
