// The services for members and for idempotency keys.
#include "actors/cluster/members/member_service.hpp"

#include "actors/cluster/consensus/admission.hpp"
#include "actors/cluster/members/idempotency_keys.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::member_tests {

using cluster_members = member_fixture;
using lone_node = test::service_fixture;

drain_request drain_of(const std::string& name, bool cancel = false) {
  return {{name}, cancel};
}

TEST_F(lone_node, refuses_the_requests_of_a_cluster) {
  start();
  EXPECT_EQ(request(invite_request{}).error().code, errc::precondition);
  EXPECT_EQ(request(rebalance_request{}).error().code, errc::precondition);
}

TEST_F(cluster_members, an_invitation_is_stored_as_a_hash_and_replaces_expired_ones) {
  start();
  ASSERT_TRUE(request(invite_request{10}));
  wall += 11'000;
  const auto invited = request(invite_request{10});
  ASSERT_TRUE(invited);
  const auto token = join_token::parse(invited->token);
  ASSERT_TRUE(token);
  EXPECT_EQ(token->addresses.at(0).name, "self");
  ASSERT_EQ(all<member_invitation>().size(), 1U);
  EXPECT_EQ(all<member_invitation>()[0].key, invitation_key(token->secret));
}

TEST_F(cluster_members, one_member_must_remain_that_is_not_draining) {
  start();
  EXPECT_EQ(request(drain_of("self")).error().code, errc::precondition);
  EXPECT_EQ(request(drain_of("third")).error().code, errc::not_found);
  EXPECT_FALSE(request(drain_of("second", true))->draining);
  EXPECT_TRUE(request(drain_of("self"))->draining);
}

TEST_F(cluster_members, a_drain_continues_after_a_restart) {
  start_healthy();
  hold_only_copy();
  const auto outcome = begin_request(drain_request::service, drain_of("self"));
  while (!get<member>("self").draining)
    ASSERT_TRUE(run_once());
  crash();
  start();
  pass_seconds(1);
  EXPECT_EQ(get<replicated_object>(id).allocations, std::vector<member_id>{"other"});
  EXPECT_EQ(request(drain_of("self"))->remaining, 1U);
  record_copy_of_other();
  EXPECT_EQ(request(drain_of("self"))->remaining, 0U);
}

TEST_F(cluster_members, a_member_is_removed_only_when_its_data_is_verified_elsewhere) {
  start_healthy();
  context->settings.replication = 2;
  commit([&](auto& t) { return replicate(*context, *records->snapshot(), {id, owner, root}, false, t); });
  const remove_member_request removal{{"self"}, false};
  EXPECT_EQ(request(removal).error().code, errc::precondition);
  record_copy_of_other();
  world.other_verifies = fail(errc::corrupt);
  EXPECT_EQ(request(removal).error().code, errc::precondition);
  EXPECT_TRUE(world.removed.empty());
  EXPECT_TRUE(request(remove_member_request{{"self"}, true}));
  world.other_verifies = {};
  EXPECT_TRUE(request(removal));
  EXPECT_EQ(world.removed.size(), 2U);
}

TEST_F(cluster_members, an_idempotency_key_keeps_its_response_for_its_owner) {
  start();
  const caller alice{.owner = owner_id{"alice"}};
  EXPECT_EQ(*request(claim_key{"key", "hash"}, alice), "");
  restart();
  EXPECT_TRUE(has_claim(*context, *records->snapshot(), alice.owner, "key"));
  ASSERT_TRUE(request(settle_key{"key", "hash", "201 response"}, alice));
  EXPECT_EQ(*request(claim_key{"key", "hash"}, alice), "201 response");
  EXPECT_EQ(request(claim_key{"key", "another"}, alice).error().code, errc::invalid_argument);
  EXPECT_EQ(*request(claim_key{"key", "another"}), "");

  const auto removed = begin_request(service_ids::idempotency_keys, remove_owner_data{alice.owner});
  run();
  EXPECT_TRUE(*removed && **removed);
  ASSERT_EQ(all<idempotent_answer>().size(), 1U);
  EXPECT_EQ(all<idempotent_answer>()[0].owner, operator_owner);
}

TEST_F(cluster_members, the_leader_deletes_idempotency_keys_after_a_day) {
  start();
  context->leading = true;
  ASSERT_TRUE(request(claim_key{"old", "hash"}));
  wall += 25 * 3'600'000;
  ASSERT_TRUE(request(claim_key{"new", "hash"}));
  advance(std::chrono::hours{1});
  ASSERT_EQ(all<idempotent_answer>().size(), 1U);
  EXPECT_EQ(all<idempotent_answer>()[0].key, "new");
}

} // namespace weir::cluster::member_tests
