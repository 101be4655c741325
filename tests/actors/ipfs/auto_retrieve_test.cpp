#include "actors/ipfs/peer_retrievals.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

using ipfs::peer_retrievals;

cid numbered_block(std::size_t number) {
  return *cid_of({}, as_bytes(std::to_string(number)));
}

TEST(shared_block_cache, evicts_the_least_recently_used_block_and_counts_empty_ones) {
  shared_block_cache cache{2 * shared_block_cache::entry_overhead + 1};
  bytes block;
  cache.put(numbered_block(1), as_bytes("1"));
  cache.put(numbered_block(2), bytes_view{});
  ASSERT_TRUE(cache.get(cid::v0(numbered_block(1).digest()), block));
  EXPECT_EQ(as_text(block), "1");
  cache.put(numbered_block(3), bytes_view{});
  EXPECT_TRUE(cache.contains(numbered_block(1)));
  EXPECT_FALSE(cache.contains(numbered_block(2)));
}

TEST(peer_retrievals, are_limited_for_each_peer_and_in_all_and_peers_take_turns) {
  peer_retrievals wanted{1, [](const std::string&) {}};
  EXPECT_FALSE(wanted.request("a", numbered_block(0))) << "no service would retrieve it";
  wanted.set_listener([] {});
  std::size_t queued = 0;
  for (char peer = 'a'; peer <= 'z'; ++peer)
    for (std::size_t own = 0; wanted.request({peer}, numbered_block(queued)); ++queued)
      ASSERT_LE(++own, peer_retrievals::max_waiting_per_peer);
  EXPECT_EQ(queued, peer_retrievals::max_waiting);
  EXPECT_TRUE(wanted.request("z", numbered_block(0))) << "it is queued already";
  EXPECT_EQ(wanted.take(), numbered_block(0));
  EXPECT_EQ(wanted.take(), numbered_block(peer_retrievals::max_waiting_per_peer));
}

struct auto_retrieve : ipfs_fixture {
  static constexpr std::uint64_t rate = 16 << 10; ///< one small block a second
  std::vector<std::string> told;
  std::shared_ptr<peer_retrievals> wanted =
      std::make_shared<peer_retrievals>(rate, [this](const std::string& peer) { told.push_back(peer); });

  void SetUp() override {
    add_providers(2);
    start();
  }
  void dress(tree_parts& parts) override {
    ipfs_fixture::dress(parts);
    parts.retrievals = wanted;
  }

  std::vector<cid> offloaded_blocks(std::size_t count) {
    std::vector<content> made(count);
    std::ranges::generate(made, [this] { return upload("file", random_bytes(1000), {}, 2); });
    EXPECT_TRUE(close_global());
    settle();
    std::vector<cid> ids;
    ids.reserve(count);
    for (const auto& each : made) {
      EXPECT_TRUE(ask<content>(domain_tree.content, offload_content{{}, each.id}));
      ids.push_back(each.cid);
    }
    run();
    providers->ranges = 0;
    return ids;
  }
};

TEST_F(auto_retrieve, retrieves_a_block_once_for_all_peers_and_stores_nothing) {
  const auto block = offloaded_blocks(1).front();
  ASSERT_TRUE(wanted->request("ann", block));
  ASSERT_TRUE(wanted->request("bob", block));
  run();
  EXPECT_EQ(told, (std::vector<std::string>{"ann", "bob"}));
  bytes data;
  ASSERT_TRUE(wanted->retrieved.get(block, data));
  EXPECT_TRUE(verify_block(block, data));
  EXPECT_EQ(providers->ranges, 1);
  EXPECT_FALSE(blocks->has(block));
}

TEST_F(auto_retrieve, keeps_to_its_rate) {
  for (const auto& block : offloaded_blocks(20))
    ASSERT_TRUE(wanted->request("ann", block));
  run();
  elapse(std::chrono::seconds{7});
  EXPECT_EQ(told.size(), 8U);
  elapse(std::chrono::seconds{2});
  EXPECT_EQ(told.size(), 16U);
}

TEST_F(auto_retrieve, refuses_a_block_that_has_failed_for_a_minute) {
  ASSERT_TRUE(wanted->request("ann", numbered_block(1)));
  run();
  EXPECT_EQ(told.size(), 1U);
  EXPECT_FALSE(wanted->request("ann", numbered_block(1)));
  elapse(std::chrono::minutes{1});
  EXPECT_TRUE(wanted->request("ann", numbered_block(1)));
}

} // namespace
} // namespace weir::test
