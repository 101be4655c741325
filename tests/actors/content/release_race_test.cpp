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

} // namespace
} // namespace weir::test
