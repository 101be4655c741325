#include "actors/holdings/ledger.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <thread>

namespace weir::test {
namespace {

struct release_race : domain_fixture {
  void SetUp() override { start(); }
};

TEST_F(release_race, a_pack_that_is_released_during_a_compaction_is_deleted_by_the_next_one) {
  block_ledger ledger{records, blocks};
  const auto never_stop = [] { return status{}; };
  for (int round = 0; round < 20; ++round) {
    const content_id holder{"holder " + std::to_string(round)};
    held_sink sink{ledger, holder, 0};
    for (int i = 0; i < 250; ++i) {
      const auto block = to_bytes(as_bytes(holder.value + " block " + std::to_string(i)));
      ASSERT_TRUE(sink.put(*cid_of({}, block), block));
    }
    ASSERT_TRUE(sink.commit());
    ASSERT_TRUE(ledger.compact(never_stop));
    std::atomic<bool> released = false;
    const std::jthread releasing{[&] {
      EXPECT_TRUE(ledger.release(holder));
      released = true;
    }};
    while (!released)
      EXPECT_TRUE(ledger.compact(never_stop));
    ASSERT_TRUE(ledger.compact(never_stop));
    ASSERT_EQ(blocks->stat()->packed_blocks, 0U) << "round " << round;
  }
}

TEST_F(release_race, a_release_in_several_rounds_keeps_the_blocks_of_other_holders) {
  constexpr std::size_t count = 12'000, blocks_each = 3, kept_every = 100;
  block_ledger ledger{records, blocks};
  const auto block = [](std::size_t i) { return *cid_of({}, as_bytes(std::to_string(i % count))); };
  std::vector<block_holding> held;
  std::vector<content_id> released;
  for (std::size_t i = 0; i < count; ++i) {
    const content_id holder{std::to_string(i)};
    for (std::size_t next = 0; next < blocks_each; ++next) // neighbours share blocks
      held.push_back({holder, block(i + next)});
    if (i % kept_every != 0)
      released.push_back(holder);
  }
  ASSERT_TRUE(ledger.hold_all(held));
  released.push_back(released.front());
  EXPECT_EQ(*ledger.release_all(released), count - count / kept_every * blocks_each);
  for (std::size_t i = 0; i < count; ++i) {
    ASSERT_EQ(*ledger.held(block(i).multihash()), i % kept_every < blocks_each) << i;
    ASSERT_EQ(ledger.holds_anything(content_id{std::to_string(i)}), i % kept_every == 0) << i;
  }
}

} // namespace
} // namespace weir::test
