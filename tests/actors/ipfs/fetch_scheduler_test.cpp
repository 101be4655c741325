#include "actors/ipfs/fetch_scheduler.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

void queue_fetches(fetch_scheduler& scheduler, const std::string& owner, int count) {
  for (int i = 0; i < count; ++i)
    scheduler.add({owner_id{owner}, std::to_string(i)});
}

std::vector<fetch_key> start_fetches(fetch_scheduler& scheduler) {
  std::vector<fetch_key> started;
  while (auto key = scheduler.take())
    started.push_back(*std::move(key));
  return started;
}

TEST(fetch_scheduler, owners_take_turns) {
  fetch_scheduler scheduler;
  queue_fetches(scheduler, "ann", 100);
  queue_fetches(scheduler, "bob", 100);
  std::string order;
  for (const auto& key : start_fetches(scheduler))
    order += key.owner.value[0] + key.id;
  EXPECT_EQ(order, "a0b0a1b1a2b2a3b3");
}

TEST(fetch_scheduler, a_new_owner_does_not_wait_for_the_fetches_of_another) {
  fetch_scheduler scheduler;
  queue_fetches(scheduler, "ann", 100);
  ASSERT_EQ(start_fetches(scheduler).size(), fetch_scheduler::max_active);
  queue_fetches(scheduler, "bob", 2);
  EXPECT_EQ(start_fetches(scheduler), (std::vector{fetch_key{owner_id{"bob"}, "0"}}));
}

TEST(fetch_scheduler, stalled_fetches_never_keep_a_later_one_from_starting) {
  constexpr int count = 500;
  fetch_scheduler scheduler;
  queue_fetches(scheduler, "ann", count);
  std::vector<fetch_key> running;
  std::map<std::string, int> starts;
  for (int round = 0; round < count && !starts.contains(std::to_string(count - 1)); ++round) {
    for (const auto& key : start_fetches(scheduler))
      ++starts[running.emplace_back(key).id];
    ASSERT_LE(running.size(), fetch_scheduler::max_running);
    std::erase_if(running, [&](const fetch_key& key) {
      const bool defer = scheduler.set_stalled(key, true);
      if (defer)
        scheduler.finish(key, true);
      return defer;
    });
  }
  ASSERT_EQ(std::ssize(starts), count) << "no fetch has timed out yet";

  int timed_out = 0;
  for (; !running.empty(); running = start_fetches(scheduler))
    for (const auto& key : running) {
      scheduler.finish(key);
      ++timed_out;
    }
  EXPECT_EQ(timed_out, count) << "each deferred fetch runs once more";
}

} // namespace
} // namespace weir
