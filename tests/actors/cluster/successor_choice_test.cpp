#include "actors/cluster/consensus/successor_choice.hpp"

#include <gtest/gtest.h>

namespace weir::cluster {
namespace {

class successors : public ::testing::Test {
protected:
  static member with_roles(const char* id, bool api, bool core) {
    member m;
    m.id = id;
    m.api = api;
    m.core = core;
    return m;
  }

  /// The first successor that is chosen within this time.
  member_id within(std::uint64_t ms) {
    for (const auto end = now + ms; now < end; now += 50)
      if (auto chosen = choice.choose(&self, voters, reports, now); !chosen.empty())
        return chosen;
    return {};
  }

  member self = with_roles("a", true, true);
  std::vector<member> voters{with_roles("b", false, true), with_roles("c", true, false)};
  ability_reports reports{{"a", {}}, {"b", {}}, {"c", {}}};
  successor_choice choice;
  std::uint64_t now = 1'000;
};

TEST_F(successors, a_leader_without_its_chain_hands_over_to_a_core_member_after_a_delay) {
  EXPECT_EQ(within(60'000), "");
  reports["a"].has_chain = false;
  EXPECT_EQ(within(4'000), "");
  EXPECT_EQ(within(2'000), "b");
}

TEST_F(successors, short_outages_move_nothing) {
  for (int i = 0; i < 20; ++i) {
    reports["a"].has_chain = i % 2 != 0;
    EXPECT_EQ(within(3'000), "");
  }
}

TEST_F(successors, the_same_trouble_moves_nothing_even_if_the_leader_recovers_last) {
  reports["a"].has_chain = reports["b"].has_chain = false;
  EXPECT_EQ(within(600'000), "");
  reports["b"].has_chain = true;
  EXPECT_EQ(within(31'000), "");
  EXPECT_EQ(within(10'000), "b");
}

TEST_F(successors, the_chain_counts_for_more_than_room) {
  reports["a"].can_write = reports["b"].has_chain = false;
  EXPECT_EQ(within(60'000), "");
  reports["b"].has_chain = true;
  EXPECT_EQ(within(60'000), "b");
}

TEST_F(successors, an_api_member_hands_over_at_once_without_any_report) {
  self.core = false;
  reports.clear();
  EXPECT_EQ(within(1), "b");
}

TEST(member_abilities_text, is_read_back_and_may_have_unknown_words) {
  const member_abilities sent{false, true, {{"1f3a9c02", true}, {"77b0e4d1", false}}};
  EXPECT_EQ(sent.text(), "-chain,disk,1f3a9c02,-77b0e4d1");
  EXPECT_EQ(member_abilities::parse("gpu,,-," + sent.text() + ",").text(), sent.text());
}

} // namespace
} // namespace weir::cluster
