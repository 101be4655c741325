#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/bitswap/message.hpp"
#include "storage/blocks/memory_blocks.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "tests/libp2p/support.hpp"
#include "tests/support/noise.hpp"

namespace weir::libp2p::test {
namespace {

namespace wire = bitswap_wire;

/// A host that serves `blocks` to every peer and fetches into `received`.
struct bitswap_peer {
  explicit bitswap_peer(std::uint8_t seed, bitswap_options options = {}) : node{start_host(seed)} {
    options.source = &blocks;
    if (!options.may_serve)
      options.may_serve = [](const peer_id&, const cid&) { return true; };
    exchange = must(bitswap::start(*node, std::move(options)));
  }

  cid put(const bytes& block, const cid_format& format = {}) {
    auto id = must(cid_of(format, block));
    must(blocks.put(id, block));
    return id;
  }
  cid put_node(const std::vector<cid>& children, std::uint64_t child_size = 1) {
    pb_node parent;
    for (const auto& child : children)
      parent.links.push_back({child, "", child_size});
    return put(encode_dag_pb(parent), {0, codec::dag_pb});
  }
  std::vector<cid> put_leaves(std::size_t count, std::size_t size) {
    std::vector<cid> leaves(count);
    for (std::size_t i = 0; i < count; ++i)
      leaves[i] = put(concat(bytes(size), as_bytes(std::to_string(i))));
    return leaves;
  }
  fetch_request request(const cid& root, std::vector<peer_info> peers) {
    fetch_request out{root, true, std::move(peers), address_scope::any, received};
    out.limits.progress_timeout = out.limits.want_timeout = never;
    return out;
  }
  result<fetch_progress> fetch(const fetch_request& what) {
    return await<fetch_progress>([&](auto done) { exchange->fetch(what, done); });
  }

  memory_blocks blocks;
  std::shared_ptr<memory_blocks> received = std::make_shared<memory_blocks>();
  std::unique_ptr<host> node;
  std::unique_ptr<bitswap> exchange;
};

/// A host that speaks one version of bitswap by hand.
struct scripted_peer {
  using script = std::function<void(scripted_peer&, const peer_id&, const wire::message&)>;

  scripted_peer(std::uint8_t seed, script on_message, std::string version = wire::protocols()[0])
      : react{std::move(on_message)}, protocol{std::move(version)}, node{start_host(seed)} {
    must(node->add_protocol(protocol, [this](const stream_ptr& in) { read(in); }));
  }
  void read(const stream_ptr& in) {
    in->read_message(wire::max_message_size, never, [this, in](const auto& message) {
      if (!message || !*message)
        return;
      react(*this, in->peer(), must(wire::decode(**message)));
      read(in);
    });
  }
  void send_raw(const peer_id& to, const bytes& data) {
    auto& own = *node;
    own.open_stream(to, {protocol}, [data](const auto& out) {
      if (out)
        (*out)->write(data);
    });
  }
  void send_wants(const peer_id& to, const std::vector<wire::want>& wants) {
    bytes message;
    wire::put_wants(message, wants);
    send_raw(to, framed(message));
  }

  script react;
  std::string protocol;
  std::unique_ptr<host> node;
};

TEST(bitswap, fetches_a_dag_of_mixed_codecs_each_block_once) {
  bitswap_peer server{1}, client{2};
  auto leaves = server.put_leaves(1500, 100);
  auto large = server.put(weir::test::noise(max_block_size, 1), {1, codec::raw, hash_code::blake2b_256});
  auto empty = server.put({});
  auto inlined = cid::v1(codec::dag_cbor, hash_code::identity, must(ipld::encode_dag_cbor({large})));
  auto list =
      server.put(must(ipld::encode_dag_cbor({ipld::list{{inlined}, {leaves[0]}, {empty}}})), {1, codec::dag_cbor});
  auto root = server.put_node({server.put_node(leaves), list, leaves[1]});

  auto request = client.request(root, {server.node->info()});
  std::uint64_t reported = 0;
  request.on_progress = [&](const fetch_progress& now) { EXPECT_GT(now.blocks, std::exchange(reported, now.blocks)); };
  auto total = must(client.fetch(request));
  EXPECT_EQ(total.fetched_blocks, server.blocks.count());
  EXPECT_EQ(reported, server.blocks.count() + 1); // with the inlined block
  EXPECT_EQ(client.received->count(), server.blocks.count());
  EXPECT_TRUE(must(client.received->get(large)) == must(server.blocks.get(large)));
  EXPECT_EQ(server.exchange->stats().blocks_sent, server.blocks.count());

  client.received->erase(leaves[7]);
  request = client.request(root, {server.node->info()});
  request.local = client.received;
  auto resumed = must(client.fetch(request));
  EXPECT_EQ(resumed.fetched_blocks, 1U);
  EXPECT_EQ(resumed.bytes, total.bytes);

  request = client.request(root, {server.node->info()});
  request.recursive = false;
  EXPECT_EQ(must(client.fetch(request)).blocks, 1U);
}

TEST(bitswap, combines_peers_and_takes_a_provider_that_is_found_later) {
  bitswap_peer even{1}, odd{2}, late{3}, client{4};
  auto leaves = even.put_leaves(200, 10);
  odd.put_leaves(200, 10);
  late.put_leaves(1, 10);
  for (std::size_t i = 0; i < leaves.size(); ++i)
    (i % 2 == 1 ? even : odd).blocks.erase(leaves[i]);
  even.blocks.erase(leaves[0]);
  auto request = client.request(odd.put_node(leaves), {even.node->info(), odd.node->info()});
  request.limits.want_timeout = milliseconds{200};
  mailbox<cid> missing;
  request.on_missing = missing;
  mailbox<result<fetch_progress>> outcome;
  auto id = client.exchange->fetch(request, outcome);
  while (missing.take() != leaves[0]) {
  }
  client.exchange->add_peer(id, late.node->info());
  EXPECT_EQ(must(outcome.take()).fetched_blocks, 201U);
}

TEST(bitswap, limits_end_a_fetch) {
  bitswap_peer server{1}, client{2};
  auto root = server.put_node({server.put_node({server.put_node(server.put_leaves(20, 1000))})});
  auto outcome = [&](const std::function<void(fetch_limits&)>& limit, const cid& from) {
    auto request = client.request(from, {server.node->info()});
    limit(request.limits);
    return code_of(client.fetch(request));
  };
  EXPECT_EQ(outcome([](auto& limits) { limits.max_bytes = 10'000; }, root), errc::too_large);
  EXPECT_LT(client.received->count(), 13U);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_blocks = 22; }, root), errc::too_large);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_blocks = 23; }, root), errc::none);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_depth = 2; }, root), errc::too_large);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_depth = 3; }, root), errc::none);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_block_bytes = 1000; }, root), errc::too_large);
  EXPECT_EQ(outcome([](auto& limits) { limits.max_pending_links = 19; }, root), errc::too_large);
  EXPECT_EQ(outcome([](auto&) {}, server.put(bytes(3, 0xff), {1, codec::dag_pb})), errc::malformed);
  EXPECT_EQ(outcome([](auto&) {}, cid::v1(codec::raw, hash_code::sha2_256, bytes(4))), errc::unsupported);
}

TEST(bitswap, a_missing_block_times_out_and_blocks_no_other_fetch) {
  bitswap_peer server{1}, client{2};
  auto absent = must(cid_of({}, as_bytes("absent")));
  mailbox<result<fetch_progress>> cancelled, stopped;
  auto id = client.exchange->fetch(client.request(absent, {server.node->info()}), cancelled);
  client.exchange->fetch(client.request(absent, {}), stopped);
  EXPECT_TRUE(client.fetch(client.request(server.put(bytes(5)), {server.node->info()})));

  auto request = client.request(absent, {server.node->info()});
  request.limits.progress_timeout = milliseconds{50};
  auto outcome = client.fetch(request);
  ASSERT_EQ(code_of(outcome), errc::timeout);
  EXPECT_EQ(outcome.error().value, absent.text());
  client.exchange->cancel(id);
  EXPECT_EQ(code_of(cancelled.take()), errc::cancelled);
  client.exchange.reset();
  EXPECT_EQ(code_of(stopped.take()), errc::shutting_down);
}

TEST(bitswap, the_policy_hides_a_block_from_other_peers) {
  bitswap_peer server{
      1, {nullptr, [member = identity_of(2).id()](const peer_id& peer, const cid&) { return peer == member; }}};
  auto secret = server.put(bytes(5000));
  bitswap_peer member{2};
  EXPECT_TRUE(member.fetch(member.request(secret, {server.node->info()})));

  mailbox<std::string> answers;
  scripted_peer stranger{3, [answers](auto&, const auto&, const wire::message& m) {
                           answers(m.blocks.empty() && !m.presences.at(0).have ? "dont-have" : "leak");
                         }};
  must(dial(*stranger.node, server.node->info()));
  for (bool have_only : {true, false}) {
    stranger.send_wants(server.node->info().id, {{secret, 1, false, have_only, true}});
    EXPECT_EQ(answers.take(), "dont-have");
  }
}

TEST(bitswap, the_server_answers_each_version_in_its_own_form) {
  bitswap_peer server{1};
  auto large = server.put(bytes(5000, 1), {0, codec::dag_pb}), small = server.put(bytes(10), {0, codec::dag_pb});
  auto absent = must(cid_of({}, {})), cancelled = server.put(bytes(20));
  std::vector<std::string> expected{"4+10 have dont-have", "4+10 4+5000", "0+10 0+5000", "0+10 0+5000"};
  for (std::size_t i = 0; i < expected.size(); ++i) {
    mailbox<std::string> answers;
    auto describe = [answers](auto&, const auto&, const wire::message& message) {
      std::string text;
      for (const auto& block : message.blocks)
        text += " " + std::to_string(block.prefix.size()) + "+" + std::to_string(block.data.size());
      for (const auto& presence : message.presences)
        text += presence.have ? " have" : " dont-have";
      answers(text.substr(1));
    };
    scripted_peer peer{static_cast<std::uint8_t>(2 + i), describe, wire::protocols()[i]};
    must(dial(*peer.node, server.node->info()));
    peer.send_wants(server.node->info().id, {{absent, 1, false, false, true},
                                             {large, 2, false, true},
                                             {cancelled, 9},
                                             {small, 3, false, true},
                                             {cancelled, 0, true}});
    EXPECT_EQ(answers.take(), expected[i]);
  }
}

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

/// Blocks in its first leaf until the test opens the gate, then fails if told to.
struct gated_sink : block_sink {
  status write(const cid& id, bytes_view) override {
    if (id.codec() != codec::raw || std::exchange(passed, true))
      return {};
    entered(true);
    return gate.take();
  }
  bool passed = false;
  mailbox<bool> entered;
  mailbox<status> gate;
};

TEST(bitswap, a_slow_sink_limits_what_is_requested_and_its_error_ends_the_fetch) {
  bitswap_peer server{1}, client{2};
  auto root = server.put_node(server.put_leaves(40, 1 << 20), 1 << 20), other = server.put(bytes(7));
  auto sink = std::make_shared<gated_sink>();
  auto request = client.request(root, {server.node->info()});
  request.sink = sink;
  mailbox<result<fetch_progress>> outcome;
  client.exchange->fetch(request, outcome);
  sink->entered.take();
  EXPECT_TRUE(client.fetch(client.request(other, {server.node->info()})));
  EXPECT_LT(server.exchange->stats().bytes_sent, 18U << 20);
  sink->gate(fail(errc::disk_full));
  EXPECT_EQ(code_of(outcome.take()), errc::disk_full);
}

TEST(bitswap, links_that_understate_their_sizes_are_fetched_too) {
  bitswap_peer server{1}, client{2};
  auto root = server.put_node(server.put_leaves(80, 1 << 20), 1);
  EXPECT_EQ(must(client.fetch(client.request(root, {server.node->info()}))).blocks, 81U);
}

} // namespace
} // namespace weir::libp2p::test
