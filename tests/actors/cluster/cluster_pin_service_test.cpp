// The service for the cluster's pins.
#include "actors/cluster/pins/pin_requests.hpp"
#include "storage/hash/digest.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::pin_service_tests {

struct cluster_pins : member_tests::member_fixture {
  static cid numbered(std::size_t number) {
    return *cid::parse("f01551220" + to_hex(sha2_256(as_bytes(std::to_string(number)))));
  }
  /// Writes pins that no member has to fetch.
  void add_records(const owner_id& of, std::size_t count) {
    commit([&](transaction_builder& t) {
      for (std::size_t i = 0; i < count; ++i)
        t.put(replicated_object{.id = pin_object(of, numbered(i)), .owner = of, .root = numbered(i)});
      return status{};
    });
  }

  const caller alice{.owner = owner_id{"alice"}};
};

TEST_F(cluster_pins, concurrent_pins_share_one_log_pin) {
  start_healthy();
  on_new_actor([this](caf::scheduled_actor* sender) {
    for (std::size_t i = 0; i < 3; ++i)
      (void)domain_tree.directory->ask(sender, cluster_pin_request::service, {},
                                       cluster_pin_request{.cid = numbered(i)});
  });
  network->has_block = false;
  run();
  EXPECT_EQ(all<replicated_object>().size(), 3U);
  EXPECT_EQ(world.pin_batches, std::vector<std::size_t>{3});
  EXPECT_TRUE(request(cluster_unpin_request{{numbered(0), {}}}));
  EXPECT_EQ(world.unpin_batches, std::vector<std::size_t>{1});
  EXPECT_EQ(all<replicated_object>().size(), 2U);
}

TEST_F(cluster_pins, the_response_is_the_record_and_bad_options_change_nothing) {
  start_healthy();
  const auto pin = request(cluster_pin_request{.cid = root, .name = "first", .replication = 1, .members = {"second"}});
  ASSERT_TRUE(pin);
  EXPECT_EQ(pin->allocations, std::vector<member_id>{"other"});
  EXPECT_EQ(records::encode<replicated_object>(*pin), records::encode(get<replicated_object>(id)));
  EXPECT_EQ(request(cluster_pin_request{.cid = root, .replication = 3}).error().code, errc::precondition);
  EXPECT_EQ(request(cluster_pin_request{.cid = root, .mode = "direct"}).error().code, errc::precondition);
  EXPECT_EQ(request(cluster_pin_request{.cid = root, .expires = 1}).error().code, errc::invalid_argument);
  EXPECT_EQ(get<replicated_object>(id).pin.name, "first");
}

TEST_F(cluster_pins, a_user_reaches_only_own_pins) {
  start();
  ASSERT_TRUE(request(cluster_pin_request{.cid = root}));
  EXPECT_EQ(request(cluster_unpin_request{{root, owner}}, alice).error().code, errc::not_found);
  EXPECT_EQ(request(cluster_pin_request{.cid = numbered(1), .from = root}, alice).error().code, errc::not_found);
  EXPECT_EQ(request(cluster_pin_request{.cid = root, .mode = "direct"}, alice).error().code, errc::forbidden);
  auto revoked = alice;
  revoked.token_hash = "unknown";
  EXPECT_EQ(request(cluster_pin_request{.cid = root}, revoked).error().code, errc::unauthenticated);
  ASSERT_TRUE(request(cluster_pin_request{.cid = root}, alice));
  EXPECT_EQ(request(cluster_unpin_request{{root, alice.owner}})->owner, alice.owner);
}

TEST_F(cluster_pins, a_user_has_at_most_ten_thousand) {
  start();
  add_records(alice.owner, 9998);
  EXPECT_TRUE(request(cluster_pin_request{.cid = numbered(10'001)}, alice));
  EXPECT_TRUE(request(cluster_pin_request{.cid = numbered(10'002)}, alice));
  EXPECT_EQ(request(cluster_pin_request{.cid = numbered(10'003)}, alice).error().code, errc::too_large);
}

TEST_F(cluster_pins, the_removal_of_an_owner_continues_after_a_restart) {
  start();
  add_records(alice.owner, 200);
  add_records(owner_id{"alice/2"}, 1);
  const auto before = records->head();
  begin_request(service_ids::replicated_pins, remove_owner_data{alice.owner});
  while (records->head() == before)
    ASSERT_TRUE(run_once());
  crash();
  start();
  ASSERT_EQ(all<replicated_object>().size(), 73U);
  const auto removed = begin_request(service_ids::replicated_pins, remove_owner_data{alice.owner});
  run();
  EXPECT_TRUE(*removed && **removed);
  ASSERT_EQ(all<replicated_object>().size(), 1U);
  EXPECT_EQ(all<replicated_object>()[0].owner.value, "alice/2");
}

} // namespace weir::cluster::pin_service_tests
