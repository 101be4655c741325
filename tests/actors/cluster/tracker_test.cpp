// The pin tracker's retries, acknowledgements and releases.
#include "actors/cluster/members/member_service.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::tracker_tests {

struct pin_tracker : member_tests::member_fixture {
  void hold_and_drain() {
    start_healthy();
    hold_only_copy();
    drain_request drain;
    drain.member = "self";
    ASSERT_TRUE(request(drain));
    pass_seconds(1);
    ASSERT_EQ(get<replicated_object>(id).allocations, std::vector<member_id>{"other"});
  }
};

TEST_F(pin_tracker, a_failed_fetch_is_repeated_when_its_delay_is_over) {
  start();
  commit([&](auto& t) { return replicate(*context, *records->snapshot(), {id, owner, root}, false, t); });
  network->has_block = true;
  pass_seconds(9);
  EXPECT_EQ(state(), "failed");
  pass_seconds(2);
  EXPECT_EQ(state(), "held");
}

TEST_F(pin_tracker, a_wait_for_copies_ends_with_the_copy_or_at_its_timeout) {
  start_healthy();
  context->settings.replication = 2;
  commit([&](auto& t) { return replicate(*context, *records->snapshot(), {id, owner, root}, false, t); });
  std::vector<errc> outcomes;
  on_new_actor([&](caf::scheduled_actor* sender) {
    for (const std::chrono::seconds timeout : {std::chrono::seconds{3}, std::chrono::seconds{30}})
      ask_actor(sender, own_timeout, parts().tracker, await_copies{id, 2, timeout})
          .then([&](const result<nothing>& done) { outcomes.push_back(done ? errc::none : done.error().code); });
  });
  run();
  pass_seconds(2);
  EXPECT_TRUE(outcomes.empty());
  pass_seconds(2);
  EXPECT_EQ(outcomes, std::vector{errc::timeout});
  record_copy_of_other();
  EXPECT_EQ(outcomes, (std::vector{errc::timeout, errc::none}));
}

TEST_F(pin_tracker, a_copy_is_released_only_after_its_replacement_was_verified) {
  hold_and_drain();
  EXPECT_EQ(state(), "held") << "the other member has no copy yet";
  EXPECT_EQ(world.verifications, 0U);

  world.other_verifies = fail(errc::corrupt);
  record_copy_of_other();
  EXPECT_EQ(world.verifications, 1U);
  EXPECT_EQ(state(), "held");
  EXPECT_TRUE(blocks->has(root));

  world.other_verifies = {};
  pass_seconds(6);
  EXPECT_EQ(state(), "remote");
  EXPECT_FALSE(blocks->has(root));
  EXPECT_EQ(events(event_kind::replica_released).size(), 1U);
}

TEST_F(pin_tracker, a_release_that_a_crash_interrupts_is_finished_after_the_restart) {
  hold_and_drain();
  world.other_verifies = fail(errc::corrupt);
  record_copy_of_other();
  world.other_verifies = {};
  scheduler.clock().advance_time(std::chrono::seconds{5});
  while (get<replica>({id, "self"}).state == replica_state::held)
    ASSERT_TRUE(run_once());
  crash();

  world.other_responds = false;
  start();
  EXPECT_EQ(state(), "remote");
  EXPECT_TRUE(pinned().empty());
  EXPECT_FALSE(blocks->has(root));
}

} // namespace weir::cluster::tracker_tests
