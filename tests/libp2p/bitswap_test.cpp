#include "adapters/libp2p/bitswap/block_hasher.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "tests/libp2p/bitswap_peers.hpp"
#include "tests/support/noise.hpp"

#include <atomic>

namespace weir::libp2p::test {
namespace {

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

TEST(bitswap, a_block_that_the_local_source_forbids_is_not_requested) {
  struct forbidding_source : block_source {
    status read(const cid&, bytes&) override { return fail(errc::forbidden); }
  };
  bitswap_peer server{1}, client{2};
  for (const auto& root : {server.put(bytes(5)), server.put_node({})}) {
    auto request = client.request(root, {server.node->info()});
    request.local = std::make_shared<forbidding_source>();
    EXPECT_EQ(code_of(client.fetch(request)), errc::forbidden);
  }
  EXPECT_EQ(server.exchange->stats().blocks_sent, 0U);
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

TEST(bitswap, a_recheck_serves_remembered_wants_unless_they_were_cancelled_or_over_the_limit) {
  auto allowed = std::make_shared<std::atomic<bool>>(false);
  bitswap_options options{nullptr, [allowed](const peer_id&, const cid&) { return allowed->load(); }};
  options.max_wants_per_peer = 6;
  bitswap_peer server{1, options};
  std::vector<wire::want> wants;
  for (std::size_t size = 1; size <= 4; ++size)
    wants.push_back({server.put(bytes(size)), 1, false, false, true});
  mailbox<std::string> answers;
  scripted_peer peer{2, [answers](auto&, const auto&, const wire::message& message) {
                       std::string text = std::to_string(message.presences.size()) + " missing";
                       for (const auto& block : message.blocks)
                         text += ", block " + std::to_string(block.data.size());
                       answers(text);
                     }};
  must(dial(*peer.node, server.node->info()));
  peer.send_wants(server.node->info().id, wants);
  EXPECT_EQ(answers.take(), "4 missing");
  auto absent = must(cid_of({}, as_bytes("absent")));
  peer.send_wants(server.node->info().id, {{wants[1].id, 0, true}, {absent, 1, false, false, true}});
  EXPECT_EQ(answers.take(), "1 missing");
  *allowed = true;
  server.exchange->recheck_wants();
  EXPECT_EQ(answers.take(), "0 missing, block 1, block 3");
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
  EXPECT_LT(server.exchange->stats().bytes_sent, fetch_window_bytes() + (2U << 20));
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
