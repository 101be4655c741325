// Finding the peer that has a block among many, of which some are silent or gone.
#include "adapters/libp2p/bitswap/provider_queue.hpp"
#include "tests/libp2p/bitswap_peers.hpp"

#include <atomic>

namespace weir::libp2p::test {
namespace {

bool any_connected_peer(const peer_id&) {
  return true;
}

TEST(bitswap_search, asks_all_connected_peers_at_once_and_takes_the_blocks_from_the_one_that_has_them) {
  const auto block_wants = std::make_shared<std::atomic<int>>(0);
  const auto count = [block_wants](auto&, const auto&, const wire::message& message) {
    for (const auto& want : message.wants)
      *block_wants += want.have_only || want.cancel ? 0 : 1;
  };
  bitswap_peer holder{1}, client{2};
  std::deque<scripted_peer> silent;
  for (std::uint8_t seed = 10; seed < 50; ++seed)
    must(dial(*client.node, silent.emplace_back(seed, count).node->info()));
  must(dial(*client.node, holder.node->info()));
  auto request = client.request(holder.put_node(holder.put_leaves(100, 2000)), {}); // No timeout can help it.
  request.may_ask = any_connected_peer;
  const mailbox<peer_info> sources;
  request.on_source = sources;
  EXPECT_EQ(must(client.fetch(request)).blocks, 101U);
  EXPECT_EQ(sources.take().texts(), holder.node->info().texts());
  EXPECT_EQ(holder.exchange->stats().blocks_sent, 101U);
  EXPECT_EQ(*block_wants, 0);
}

TEST(bitswap_search, reports_a_block_that_all_lack_and_takes_it_from_a_provider) {
  bitswap_peer excluded{1}, empty{2}, provider{3}, client{4};
  const auto root = provider.put(bytes(5000));
  excluded.put(bytes(5000));
  must(dial(*client.node, excluded.node->info()));
  must(dial(*client.node, empty.node->info()));
  auto request = client.request(root, {});
  request.may_ask = [id = excluded.node->info().id](const peer_id& peer) { return peer != id; };
  const mailbox<cid> missing;
  const mailbox<bool> found;
  request.on_missing = missing;
  request.on_found = [found] { found(true); };
  const mailbox<result<fetch_progress>> outcome;
  const auto id = client.exchange->fetch(request, outcome);
  EXPECT_EQ(missing.take(), root);
  for (std::uint8_t seed = 10; seed < 50; ++seed) // Another peer answers at their address.
    client.exchange->add_provider(id, {identity_of(seed).id(), empty.node->info().addresses});
  client.exchange->add_provider(id, provider.node->info());
  EXPECT_TRUE(outcome.take());
  EXPECT_TRUE(found.take());
  EXPECT_EQ(excluded.exchange->stats().blocks_sent, 0U);
}

TEST(bitswap_search, does_not_wait_again_for_a_peer_that_ignored_a_search) {
  const scripted_peer silent{1, [](auto&, const auto&, const wire::message&) {}};
  bitswap_peer client{2};
  must(dial(*client.node, silent.node->info()));
  for (const auto timeout : {milliseconds{500}, never}) {
    auto request = client.request(must(cid_of({}, as_bytes(std::to_string(timeout.count())))), {});
    request.limits.want_timeout = timeout;
    request.may_ask = any_connected_peer;
    const mailbox<cid> missing;
    request.on_missing = missing;
    client.exchange->fetch(request, [](const auto&) {});
    EXPECT_EQ(missing.take(), request.root);
  }
}

TEST(bitswap_search, takes_no_block_that_an_excluded_peer_has_sent_for_another_fetch) {
  bitswap_peer holder{1}, client{2};
  const auto root = holder.put(bytes(5000));
  auto restricted = client.request(root, {});
  const auto received = std::make_shared<memory_blocks>();
  restricted.sink = received;
  restricted.may_ask = [](const peer_id&) { return false; };
  const mailbox<cid> missing;
  restricted.on_missing = missing;
  const mailbox<result<fetch_progress>> outcome;
  const auto id = client.exchange->fetch(restricted, outcome);
  EXPECT_EQ(missing.take(), root);
  EXPECT_TRUE(client.fetch(client.request(root, {holder.node->info()})));
  client.exchange->cancel(id);
  EXPECT_EQ(code_of(outcome.take()), errc::cancelled);
  EXPECT_FALSE(received->get(root));
}

TEST(bitswap_search, dials_a_provider_only_in_its_own_scope) {
  bitswap_peer named_by_stranger{1}, named_locally{2}, client{3};
  const auto root = named_by_stranger.put(bytes(5000));
  named_locally.put(bytes(5000));
  auto request = client.request(root, {});
  request.may_ask = any_connected_peer;
  const mailbox<result<fetch_progress>> outcome;
  const auto id = client.exchange->fetch(request, outcome);
  client.exchange->add_provider(id, named_by_stranger.node->info(), address_scope::public_only);
  client.exchange->add_provider(id, named_locally.node->info(), address_scope::any);
  EXPECT_TRUE(outcome.take());
  EXPECT_FALSE(client.node->status_of(named_by_stranger.node->info().id));
}

TEST(bitswap_search, the_server_does_not_deny_a_block_that_is_on_its_way) {
  const auto coming = must(cid_of({}, bytes(10))), absent = must(cid_of({}, bytes(11))),
             failing = must(cid_of({}, bytes(12)));
  const auto has_failed = std::make_shared<std::atomic<bool>>(false);
  bitswap_options options;
  options.on_missing = [=](const peer_id&, const cid& id) { return id == coming || (id == failing && !*has_failed); };
  bitswap_peer server{1, options};
  const mailbox<wire::message> answers;
  scripted_peer client{2, [answers](auto&, const auto&, const wire::message& m) { answers(m); }};
  must(dial(*client.node, server.node->info()));
  client.send_wants(
      server.node->info().id,
      {{coming, 1, false, false, true}, {absent, 1, false, false, true}, {failing, 1, false, false, true}});
  const auto first = answers.take();
  ASSERT_EQ(first.presences.size(), 1U);
  EXPECT_EQ(first.presences[0].id, absent);
  server.put(bytes(10));
  *has_failed = true;
  server.exchange->recheck_wants(client.node->info().id);
  const auto second = answers.take();
  EXPECT_EQ(second.blocks.size(), 1U);
  ASSERT_EQ(second.presences.size(), 1U);
  EXPECT_EQ(second.presences[0].id, failing);
}

TEST(bitswap_search, asks_the_other_origins_before_a_silent_one_has_timed_out) {
  const mailbox<bool> have_only;
  const auto note = [have_only](auto&, const auto&, const wire::message& m) { have_only(m.wants.at(0).have_only); };
  const scripted_peer first{1, note}, second{2, note};
  bitswap_peer client{3};
  auto request = client.request(must(cid_of({}, as_bytes("absent"))), {first.node->info(), second.node->info()});
  request.limits.want_timeout = milliseconds{10'000};
  client.exchange->fetch(request, [](const auto&) {});
  EXPECT_FALSE(have_only.take());
  EXPECT_TRUE(have_only.take());
}

TEST(bitswap_search, dials_that_hang_do_not_keep_later_providers_waiting) {
  provider_queue queue{milliseconds{10}, milliseconds{100}};
  for (std::uint8_t seed = 0; seed < 40; ++seed)
    queue.add({identity_of(seed).id(), {}});
  EXPECT_EQ(queue.take(milliseconds{0}).size(), 16U);
  EXPECT_TRUE(queue.take(milliseconds{9}).empty());
  EXPECT_EQ(queue.take(milliseconds{10}).size(), 16U);
  queue.on_dialed(identity_of(0).id(), milliseconds{10});
  EXPECT_EQ(queue.take(milliseconds{20}).back().id, identity_of(39).id());
  EXPECT_TRUE(queue.take(milliseconds{109}).empty());
  EXPECT_EQ(queue.take(milliseconds{110}).size(), 1U);
}

} // namespace
} // namespace weir::libp2p::test
