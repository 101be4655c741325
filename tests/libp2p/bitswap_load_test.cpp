// What bitswap costs: how blocks are batched for hashing, and how many peers a search asks.
#include "adapters/libp2p/bitswap/block_hasher.hpp"
#include "tests/libp2p/bitswap_peers.hpp"

#include <atomic>

namespace weir::libp2p::test {
namespace {

TEST(bitswap_load, each_message_of_a_batch_gets_its_own_cids_and_the_last_batch_does_not_wait_forever) {
  std::vector<bytes> blocks(7);
  for (std::size_t i = 0; i < blocks.size(); ++i)
    blocks[i].assign((200 << 10) + i, static_cast<std::uint8_t>(i));
  const auto node = start_host(1);
  worker_pool workers{node->event_loop(), 1};
  std::optional<block_hasher> hasher{std::in_place, node->event_loop(), workers};
  const mailbox<std::vector<cid>> hashed;
  node->event_loop().run([&] {
    for (const auto& block : blocks)
      hasher->add(std::array{wire::block{{}, block}}, true, [hashed](auto, auto ids) {
        hashed(std::vector<cid>{ids.begin(), ids.end()});
      });
  });
  for (const auto& block : blocks)
    EXPECT_EQ(hashed.take(), std::vector{must(cid_of({0, codec::dag_pb}, block))});
  workers.join();
  node->event_loop().run([&] { hasher.reset(); });
}

TEST(bitswap_load, large_and_small_blocks_share_a_message) {
  bitswap_peer holder{1}, client{2};
  std::vector<cid> leaves;
  for (const std::size_t size : {10, 32 << 10, (32 << 10) + 1, 0, 300'000, 70'000, 5, 2 << 20, 1})
    leaves.push_back(holder.put(bytes(size, 7)));
  must(client.fetch(client.request(holder.put_node(leaves), {holder.node->info()})));
  for (const auto& leaf : leaves)
    EXPECT_EQ(must(client.received->get(leaf)), must(holder.blocks.get(leaf)));
}

TEST(bitswap_load, a_search_asks_few_strangers_but_every_named_peer_and_provider) {
  const auto absent = must(cid_of({}, as_bytes("absent")));
  std::array<std::atomic<bool>, 30> is_asked{};
  const mailbox<std::size_t> asked;
  std::deque<scripted_peer> peers;
  auto options = loopback_options();
  options.outside = address_scope::any;
  const auto node = start_host(1, options);
  const auto exchange = must(bitswap::start(*node, {}));
  for (std::size_t i = 0; i < is_asked.size(); ++i) {
    const auto deny = [&, i](scripted_peer& self, const peer_id& from, const wire::message& message) {
      if (message.wants.at(0).cancel)
        return;
      is_asked[i] = true;
      bytes answer;
      wire::put_presence(answer, {absent, false});
      self.send_raw(from, framed(answer));
      asked(i);
    };
    const auto& peer = peers.emplace_back(static_cast<std::uint8_t>(10 + i), deny).node->info();
    const dial_options how{.value = i < 2 ? peer_value::requested : peer_value::routing};
    must(await<void>([&](auto done) { node->dial(peer, how, done); }));
  }
  fetch_request request{absent, true, {}, address_scope::any, std::make_shared<memory_blocks>()};
  request.limits.progress_timeout = request.limits.want_timeout = never;
  request.may_ask = [](const peer_id&) { return true; };
  const mailbox<cid> missing;
  request.on_missing = missing;
  const auto id = exchange->fetch(request, [](const auto&) {});
  EXPECT_EQ(missing.take(), absent); // All that were asked have answered.
  ASSERT_EQ(std::count(is_asked.begin(), is_asked.end(), true), 18);
  EXPECT_TRUE(is_asked[0] && is_asked[1]);
  for (int i = 0; i < 18; ++i)
    asked.take();
  const auto skipped = static_cast<std::size_t>(std::find(is_asked.begin(), is_asked.end(), false) - is_asked.begin());
  exchange->add_provider(id, peers[skipped].node->info());
  EXPECT_EQ(asked.take(), skipped);
}

} // namespace
} // namespace weir::libp2p::test
