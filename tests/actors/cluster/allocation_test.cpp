#include "actors/model/replicas/allocation.hpp"

#include "actors/cluster/replication/phi_detector.hpp"

#include <map>
#include <random>
#include <set>

#include <gtest/gtest.h>

namespace weir::cluster::allocation_tests {

using copies = std::vector<stored<replica>>;
constexpr std::uint64_t gib = 1 << 30;

roster members_with(const std::vector<std::uint64_t>& free) {
  roster members;
  for (const auto bytes : free) {
    auto& c = members.emplace_back();
    c.member.id = c.member.name = "m" + std::to_string(members.size());
    c.responsive = true;
    c.free_bytes = bytes;
  }
  return members;
}

replicated_object object_with(int number, std::uint32_t min, std::uint32_t max) {
  return {.id = object_id{"pin/local/" + std::to_string(number)}, .size = 1000, .min_copies = min, .max_copies = max};
}

copies held_by(const std::vector<member_id>& members) {
  copies found;
  for (const auto& id : members)
    found.push_back({replica{.member = id}, revision{1}});
  return found;
}

std::map<member_id, int> shares_of(const roster& members) {
  std::map<member_id, int> shares;
  for (int i = 0; i < 3000; ++i)
    ++shares[first_allocations(object_with(i, 1, 1), members).at(0)];
  return shares;
}

TEST(allocation, shares_follow_free_space_and_a_full_member_gets_nothing) {
  auto shares = shares_of(members_with({gib, 2 * gib, 1000}));
  EXPECT_NEAR(shares["m1"], 1000, 100);
  EXPECT_NEAR(shares["m2"], 2000, 100);
  EXPECT_EQ(shares["m3"], 0);
}

TEST(allocation, a_long_queue_or_heavy_traffic_halves_a_share) {
  auto members = members_with({gib, gib, gib});
  members[0].queue_length = 1000;
  members[1].bytes_per_second = 100 << 20;
  auto shares = shares_of(members);
  EXPECT_NEAR(shares["m1"], 750, 100);
  EXPECT_NEAR(shares["m2"], 750, 100);
}

TEST(allocation, priority_comes_first_and_then_the_least_shared_tags) {
  auto m = members_with({gib, 100 * gib, gib, gib, gib});
  m[0].member.tags = m[1].member.tags = {{"region", "eu"}, {"rack", "1"}};
  m[2].member.tags = {{"region", "eu"}, {"rack", "2"}};
  m[3].member.tags = {{"region", "us"}, {"rack", "1"}};
  EXPECT_EQ(allocate({object_id{"x"}, {m[0]}, {m[1], m[2], m[3]}, {m[4]}}),
            (std::vector<member_id>{"m5", "m4", "m3", "m2"}));
}

TEST(allocation, pieces_go_only_to_core_members) {
  auto members = members_with({gib, gib});
  members[0].member.core = false;
  auto piece = object_with(0, 2, 2);
  piece.id = object_id{"piece/x"};
  EXPECT_EQ(first_allocations(piece, members, "m1"), std::vector<member_id>{"m2"});
}

TEST(allocation, repair_starts_below_the_minimum_and_fills_to_the_maximum) {
  auto members = members_with({gib, gib, gib, gib, gib});
  auto object = object_with(0, 2, 3);
  object.allocations = {"m1", "m2", "m3"};
  const auto held = held_by(object.allocations);
  members[0].failed = true;
  EXPECT_FALSE(reallocate(object, revision{1}, members, held));
  members[1].failed = true;
  EXPECT_TRUE(reallocate(object, revision{1}, members, held));
  EXPECT_EQ(std::set(object.allocations.begin(), object.allocations.end()), (std::set<member_id>{"m3", "m4", "m5"}));
}

/// Members fail, return, drain and fill up at random, while masters and trackers take single steps.
TEST(allocation, no_release_goes_below_the_minimum_and_every_plan_settles) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random{seed};
    auto members = members_with({gib, gib, gib, gib, gib});
    const auto min = static_cast<std::uint32_t>(1 + random() % 3);
    auto object = object_with(static_cast<int>(seed), min, min + static_cast<std::uint32_t>(random() % 2));
    object.allocations = first_allocations(object, members);
    auto holders = object.allocations;
    for (int step = 0; step < 60; ++step) {
      auto& c = members[random() % members.size()];
      const auto action = random() % 8;
      const bool holds = std::ranges::count(holders, c.member.id) > 0;
      if (action == 0) {
        c.responsive = std::exchange(c.failed, !c.failed);
      } else if (action == 1) {
        c.member.draining = !c.member.draining;
      } else if (action == 2) {
        c.free_bytes = c.free_bytes == 0 ? gib : 0;
      } else if (!holds && !c.failed && c.free_bytes > 0 && std::ranges::count(object.allocations, c.member.id) > 0) {
        holders.push_back(c.member.id);
      } else if (holds && !copies_that_replace(c.member.id, object, members, held_by(holders)).empty()) {
        std::erase(holders, c.member.id);
        const auto staying = std::ranges::count_if(members, [](const auto& m) { return !m.member.draining; });
        const auto left =
            std::ranges::count_if(holders, [&](auto& id) { return !find_candidate(members, id)->failed; });
        ASSERT_GE(left, std::clamp<std::int64_t>(staying, 1, min)) << seed;
      }
      reallocate(object, revision{1}, members, held_by(holders));
      ASSERT_FALSE(reallocate(object, revision{1}, members, held_by(holders))) << seed;
      ASSERT_EQ(std::set(object.allocations.begin(), object.allocations.end()).size(), object.allocations.size());
      ASSERT_TRUE(!object.allocations.empty() && object.allocations.size() <= object.max_copies) << seed;
    }
  }
}

TEST(phi_detector, adapts_to_jitter_and_forgets_outages) {
  using ms = phi_detector::duration;
  phi_detector steady{ms{1000}}, jittery{ms{1000}};
  for (int i = 0; i < 100; ++i) {
    steady.add(ms{1000});
    jittery.add(ms{i % 2 == 0 ? 200 : 1800});
  }
  steady.add(ms{600'000});
  EXPECT_LT(steady.phi(ms{2500}), phi_detector::threshold);
  EXPECT_GT(steady.phi(ms{4000}), phi_detector::threshold);
  EXPECT_LT(jittery.phi(ms{4000}), phi_detector::threshold);
  EXPECT_GT(jittery.phi(ms{8000}), phi_detector::threshold);
}

} // namespace weir::cluster::allocation_tests
