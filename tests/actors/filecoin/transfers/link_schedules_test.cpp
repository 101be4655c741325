// How the transfer queue divides CARs among the links of several members.
#include "actors/model/transfers/link_schedules.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

constexpr transfer_demand small_car{.size = 1 << 20}, sector_car{.size = 32ULL << 30};

TEST(link_schedules, links_with_room_take_turns) {
  link_schedules links{"a", {0, 0}};
  std::map<std::string, int> turns;
  for (int i = 0; i < 12; ++i) {
    links.request(std::to_string(i), small_car, {"a", "b", "c"});
    ASSERT_EQ(links.advance(false).size(), 1U);
    ++turns[links.link_of(std::to_string(i))];
  }
  EXPECT_EQ(turns, (std::map<std::string, int>{{"a", 4}, {"b", 4}, {"c", 4}}));
}

TEST(link_schedules, a_long_transfer_goes_to_the_first_link_that_is_free) {
  link_schedules links{"a", {0, 0}};
  for (const auto* key : {"1", "2", "3"})
    links.request(key, sector_car, {"a", "b"});
  EXPECT_EQ(links.advance(false).size(), 2U);
  const auto backlog = links.backlog(0);
  EXPECT_EQ(backlog.running, 2U);
  EXPECT_EQ(backlog.waiting, 1U);
  EXPECT_EQ(backlog.bytes_left, 3 * sector_car.size);

  const auto faster = links.link_of("2");
  EXPECT_NE(faster, links.link_of("1"));
  links.remove("2");
  EXPECT_EQ(links.advance(false), std::vector<std::string>(1, "3"));
  EXPECT_EQ(links.link_of("3"), faster);
}

TEST(link_schedules, a_turn_ends_when_its_member_can_no_longer_serve) {
  link_schedules links{"a", {0, 0}};
  links.request("1", sector_car, {"b"});
  links.advance(false);
  links.request("1", sector_car, {"b", "c"});
  EXPECT_EQ(links.link_of("1"), "b");
  links.request("1", sector_car, {"c"});
  links.advance(false);
  EXPECT_EQ(links.link_of("1"), "c");
  EXPECT_EQ(links.granted("1"), 1U);
}

} // namespace
} // namespace weir::test
