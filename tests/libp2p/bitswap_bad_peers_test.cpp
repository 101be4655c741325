#include "tests/libp2p/bitswap_peers.hpp"

namespace weir::libp2p::test {
namespace {

TEST(bitswap, a_peer_that_sends_wrong_blocks_is_dropped_and_another_takes_over) {
  bitswap_peer honest{1}, client{2};
  auto root = honest.put_node(honest.put_leaves(50, 100));
  scripted_peer liar{3, [](scripted_peer& self, const peer_id& from, const wire::message& message) {
                       bytes forged;
                       for (std::uint8_t i = 0; i < 20; ++i)
                         wire::put_block(forged, wire::version::v1_2, message.wants.at(0).id, bytes(9, i));
                       self.send_raw(from, framed(forged));
                     }};
  auto gone = watch(*client.node, peer_event::disconnected);
  mailbox<result<fetch_progress>> outcome;
  auto id = client.exchange->fetch(client.request(root, {liar.node->info()}), outcome);
  EXPECT_EQ(gone.take(), liar.node->info().id);
  client.exchange->add_peer(id, honest.node->info());
  EXPECT_TRUE(outcome.take());
  EXPECT_EQ(client.received->count(), honest.blocks.count());
}

TEST(bitswap, a_flood_of_tiny_blocks_drops_the_sender_while_another_peer_is_served) {
  bitswap_peer server{1}, client{2};
  auto root = server.put_node(server.put_leaves(50, 100));
  scripted_peer flooder{3, [](scripted_peer& self, const peer_id& from, const wire::message& message) {
                          bytes tiny;
                          for (std::size_t i = 0; i < 2 * wire::max_entries; ++i)
                            wire::put_block(tiny, wire::version::v1_2, message.wants.at(0).id, {});
                          self.send_raw(from, framed(tiny));
                        }};
  auto gone = watch(*server.node, peer_event::disconnected);
  server.exchange->fetch(server.request(must(cid_of({}, as_bytes("absent"))), {flooder.node->info()}), [](auto) {});
  EXPECT_EQ(must(client.fetch(client.request(root, {server.node->info()}))).blocks, 51U);
  EXPECT_EQ(gone.take(), flooder.node->info().id);
  EXPECT_EQ(server.exchange->stats().blocks_received, wire::max_entries);
  EXPECT_EQ(server.received->count(), 0U);
}

TEST(bitswap, messages_that_stall_halfway_are_bounded_while_another_peer_is_served) {
  bitswap_peer server{1}, client{2};
  auto root = server.put_node(server.put_leaves(50, 100));
  auto staller = start_host(3);
  must(dial(*staller, server.node->info()));
  bytes start;
  put_varint(start, wire::max_message_size);
  start.push_back(0);
  const auto limit = host_limits{}.max_peer_memory;
  mailbox<errc> ended;
  for (std::size_t i = 0; i < 2 * limit / wire::max_message_size; ++i)
    staller->open_stream(server.node->info().id, wire::protocols(), [start, ended](const result<stream_ptr>& out) {
      if (!out)
        return ended(out.error().code);
      (*out)->write(start);
      (*out)->read_some(1, never, [ended, keep = *out](const auto& reply) { ended(code_of(reply)); });
    });
  for (std::size_t i = 0; i < limit / wire::max_message_size; ++i)
    EXPECT_EQ(ended.take(), errc::unreachable); // reset by the server
  EXPECT_EQ(must(client.fetch(client.request(root, {server.node->info()}))).blocks, 51U);
  EXPECT_LE(server.node->status_of(staller->info().id).value_or(peer_status{}).buffered_bytes, limit);
}

TEST(bitswap, wants_move_away_from_a_silent_peer) {
  bitswap_peer honest{1}, client{2};
  mailbox<bool> cancels;
  scripted_peer silent{3, [cancels](auto&, const auto&, const wire::message& m) { cancels(m.wants.at(0).cancel); }};
  auto request = client.request(honest.put_node(honest.put_leaves(50, 100)), {silent.node->info()});
  request.limits.want_timeout = milliseconds{100};
  mailbox<result<fetch_progress>> outcome;
  auto id = client.exchange->fetch(request, outcome);
  EXPECT_FALSE(cancels.take());
  client.exchange->add_peer(id, honest.node->info());
  EXPECT_EQ(must(outcome.take()).blocks, 51U);
  while (!cancels.take()) {
  }
}

TEST(bitswap, garbage_and_oversized_messages_drop_the_sender) {
  bitswap_peer server{1};
  auto gone = watch(*server.node, peer_event::disconnected);
  bytes oversized;
  put_varint(oversized, wire::max_message_size + 1);
  std::uint8_t seed = 2;
  for (const auto& wrong : {framed(bytes(9, 0xff)), oversized}) {
    scripted_peer peer{seed++, {}};
    must(dial(*peer.node, server.node->info()));
    peer.send_raw(server.node->info().id, wrong);
    EXPECT_EQ(gone.take(), peer.node->info().id);
  }
  EXPECT_EQ(server.exchange->stats().peers_dropped, 2U);
}

TEST(bitswap, a_peer_that_floods_wants_and_reads_nothing_is_bounded_while_another_is_served) {
  bitswap_options options;
  options.max_wants_per_peer = 100;
  options.server_threads = 1;
  bitswap_peer server{1, options}, client{2};
  auto leaves = server.put_leaves(150, 100'000);
  auto root = server.put_node({leaves.begin(), leaves.begin() + 50});
  auto flooder = start_host(3);
  mailbox<bool> answered;
  must(flooder->add_protocol(wire::protocols()[0],
                             [answered, held = std::make_shared<stream_ptr>()](const stream_ptr& in) {
                               *held = in;
                               answered(true);
                             }));
  must(dial(*flooder, server.node->info()));
  bytes flood;
  for (const auto& leaf : leaves)
    wire::put_wants(flood, std::vector<wire::want>{{leaf}});
  flooder->open_stream(server.node->info().id, wire::protocols(), [&](auto out) { must(out)->write_message(flood); });
  answered.take();

  EXPECT_EQ(must(client.fetch(client.request(root, {server.node->info()}))).blocks, 51U);
  EXPECT_EQ(server.exchange->stats().wants_ignored, 50U);
  EXPECT_LT(server.node->status_of(flooder->info().id).value().buffered_bytes, 5U << 20);
}

} // namespace
} // namespace weir::libp2p::test
