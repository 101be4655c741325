#include "actors/model/deals/event_cursor.hpp"

#include <functional>
#include <gtest/gtest.h>
#include <set>

namespace weir {
namespace {

/// Requests until the cursor wants to wait for the next head. Returns the epochs that were read.
std::set<std::int64_t> read_until_idle(event_cursor& cursor, epoch head,
                                       const std::function<errc(event_cursor::range)>& node) {
  std::set<std::int64_t> read;
  for (int requests = 0; cursor.can_request(head); ++requests) {
    if (requests == 200) {
      ADD_FAILURE() << "too many requests";
      break;
    }
    auto range = cursor.request(head);
    if (auto code = node(range); code != errc::none) {
      if (!cursor.failed(code, head))
        break;
      continue;
    }
    cursor.succeeded(head);
    for (auto at = range.from.value; at <= range.to.value; ++at)
      read.insert(at);
  }
  return read;
}

TEST(event_cursor, finds_the_oldest_epoch_that_the_node_has) {
  event_cursor cursor{epoch{0}, no_epoch};
  auto read = read_until_idle(cursor, epoch{9000},
                              [](auto range) { return range.from < epoch{7000} ? errc::compacted : errc::none; });
  EXPECT_EQ(cursor.read_until(), epoch{8999});
  EXPECT_GE(cursor.gap_until(), epoch{6999});
  EXPECT_LE(cursor.gap_until(), epoch{7002});
  for (auto at = cursor.gap_until().value + 1; at < 9000; ++at)
    ASSERT_TRUE(read.contains(at)) << at;
}

TEST(event_cursor, reads_up_to_a_hole_in_the_index_and_on_after_it) {
  event_cursor cursor{epoch{0}, no_epoch};
  std::set<std::int64_t> read;
  for (int heads = 0; heads < 10; ++heads)
    read.merge(read_until_idle(cursor, epoch{1000}, [](auto range) {
      return range.from <= epoch{300} && range.to >= epoch{300} ? errc::compacted : errc::none;
    }));
  EXPECT_TRUE(read.contains(299));
  EXPECT_GE(cursor.gap_until(), epoch{300});
  EXPECT_LE(cursor.gap_until(), epoch{305});
  EXPECT_EQ(cursor.read_until(), epoch{999});
}

TEST(event_cursor, keeps_the_half_that_can_be_read_while_the_rest_is_not_indexed) {
  event_cursor cursor{epoch{0}, no_epoch};
  for (int heads = 0; heads < 20; ++heads)
    read_until_idle(cursor, epoch{300},
                    [](auto range) { return range.to > epoch{290} ? errc::out_of_sync : errc::none; });
  EXPECT_EQ(cursor.read_until(), epoch{290});
  EXPECT_EQ(cursor.gap_until(), no_epoch);
  EXPECT_FALSE(cursor.stuck());
}

TEST(event_cursor, a_busy_node_makes_no_gap) {
  event_cursor cursor{epoch{0}, no_epoch};
  for (int heads = 0; heads < 20; ++heads)
    read_until_idle(cursor, epoch{9000}, [](auto) { return errc::overloaded; });
  EXPECT_EQ(cursor.read_until(), epoch{0});
  EXPECT_FALSE(cursor.stuck());
}

TEST(event_cursor, a_rewind_holds_against_the_open_request) {
  event_cursor cursor{epoch{10}, no_epoch};
  cursor.request(epoch{100});
  cursor.rewind(epoch{50});
  cursor.succeeded(epoch{100});
  EXPECT_EQ(cursor.read_until(), epoch{50});
}

} // namespace
} // namespace weir
