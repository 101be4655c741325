// DHT lookups among slow and failing peers, and announcements that share them.
#include "adapters/libp2p/routing/dht_message.hpp"
#include "adapters/libp2p/routing/kademlia.hpp"
#include "adapters/libp2p/routing/record_cache.hpp"
#include "adapters/libp2p/routing/routing_table.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/libp2p/transport_support.hpp"

#include <atomic>
#include <map>

namespace weir::libp2p::test {
namespace {

/// A DHT client, and servers that know each other and follow a script.
struct scripted_dht {
  enum class behaviour : std::uint8_t { answers, is_silent, resets };
  struct server {
    std::atomic<behaviour> mode = behaviour::answers;
    std::atomic<std::size_t> lookups = 0, streams = 0;
    std::vector<stream_ptr> held;
    std::unique_ptr<host> node;
  };

  scripted_dht(std::uint8_t count, std::size_t bucket_size, milliseconds request_timeout) {
    for (std::uint8_t i = 0; i < count; ++i) {
      servers.emplace_back().node = start_host(static_cast<std::uint8_t>(10 + i));
      everyone.push_back(servers.back().node->info());
    }
    kademlia_options options{dht_network::lan, false, bucket_size};
    options.request_timeout = request_timeout;
    options.lookup_timeout = never;
    dht = must(kademlia::start(*client, options));
    for (auto& next : servers) {
      must(next.node->add_protocol("/ipfs/lan/kad/1.0.0", [this, &next](const stream_ptr& in) { serve(next, in); }));
      must(dial(*client, next.node->info()));
    }
  }
  scripted_dht(const scripted_dht&) = delete;
  scripted_dht& operator=(const scripted_dht&) = delete;
  ~scripted_dht() {
    dht.reset();
    client.reset();
    for (auto& next : servers)
      next.node->event_loop().run([&] {
        next.mode = behaviour::resets;
        next.held.clear();
      });
  }

  void serve(server& self, const stream_ptr& in) {
    if (self.mode == behaviour::is_silent)
      return self.held.push_back(in);
    if (self.mode == behaviour::resets)
      return in->reset();
    ++self.streams;
    read(self, in);
  }

  void read(server& self, const stream_ptr& in) {
    in->read_message(dht_message::max_request_size, never, [this, &self, in](const auto& encoded) {
      if (!encoded || !*encoded)
        return;
      const auto query = must(dht_message::decode(**encoded));
      if (query.type == dht_message::kind::add_provider) {
        const std::lock_guard lock{mutex};
        holders[query.key].push_back(self.node->info().id);
      } else {
        ++self.lookups;
        in->write_message(dht_message{query.type, query.key, {}, everyone, {everyone.front()}}.encode());
      }
      read(self, in);
    });
  }

  result<std::size_t> provide(const cid& content) {
    return await<std::size_t>([&](auto done) { dht->provide(content, done); });
  }

  std::mutex mutex;
  std::map<bytes, std::vector<peer_id>> holders;
  std::vector<peer_info> everyone;
  std::deque<server> servers;
  std::unique_ptr<host> client = start_host(1);
  std::unique_ptr<kademlia> dht;
};

cid numbered_content(int number) {
  return must(cid_of({}, as_bytes(std::to_string(number))));
}

TEST(dht_lookup, passes_a_provider_on_while_another_peer_is_silent_and_can_be_stopped) {
  scripted_dht network{2, 20, milliseconds{40'000}};
  network.servers[1].mode = scripted_dht::behaviour::is_silent;
  const mailbox<peer_info> found;
  const mailbox<status> ended;
  std::stop_source stop;
  network.dht->stream_providers(numbered_content(1), 10, stop.get_token(), found, ended);
  EXPECT_EQ(found.take().id, network.everyone.front().id);
  stop.request_stop();
  EXPECT_TRUE(ended.take());
  EXPECT_EQ(network.dht->routing_peers().size(), 2U); // The silent one has not timed out.
}

TEST(dht_lookup, a_moved_peer_is_found_only_at_addresses_that_have_not_failed) {
  scripted_dht network{2, 20, never};
  const std::array<plain_udp, 40> sockets;
  peer_info moved{identity_of(2).id(), {}};
  for (const auto& socket : sockets)
    moved.add_candidate(socket.address());
  network.everyone.push_back(moved);
  const auto current = moved.addresses.back();
  moved.addresses.pop_back();
  const auto found = must(await<peer_info>([&](auto done) { network.dht->find_moved_peer(moved, done); }));
  EXPECT_EQ(found.addresses, std::vector{current});
}

TEST(dht_lookup, ends_before_its_silent_peers_time_out) {
  scripted_dht network{6, 20, milliseconds{20'000}};
  network.servers[1].mode = network.servers[2].mode = scripted_dht::behaviour::is_silent;
  EXPECT_LE(must(network.provide(numbered_content(1))), 4U);
  EXPECT_EQ(network.dht->routing_peers().size(), 6U);
}

TEST(dht_lookup, failed_peers_leave_the_table_only_when_another_has_answered) {
  scripted_dht network{3, 20, never};
  for (auto& server : network.servers)
    server.mode = scripted_dht::behaviour::resets;
  EXPECT_EQ(code_of(network.provide(numbered_content(1))), errc::unreachable);
  EXPECT_EQ(network.dht->routing_peers().size(), 3U);
  network.servers[0].mode = scripted_dht::behaviour::answers;
  EXPECT_EQ(must(network.provide(numbered_content(1))), 1U);
  EXPECT_EQ(network.dht->routing_peers().size(), 1U);
}

TEST(dht_lookup, neighbouring_keys_share_a_lookup_and_reach_their_closest_peer) {
  scripted_dht network{32, 8, never};
  std::map<sha256_digest, cid> sorted;
  for (int i = 0; i < 200; ++i)
    sorted.emplace(sha2_256(numbered_content(i).multihash()), numbered_content(i));
  const mailbox<result<std::size_t>> sent;
  std::size_t running = 0;
  for (const auto& [position, content] : sorted) {
    network.dht->provide(content, sent);
    for (running += 1; running >= 16; --running)
      EXPECT_EQ(must(sent.take()), 8U);
  }
  for (; running > 0; --running)
    EXPECT_EQ(must(sent.take()), 8U);
  std::size_t requests = 0;
  for (const auto& server : network.servers)
    requests += server.lookups;
  EXPECT_LT(requests, 8 * sorted.size() / 2); // A lookup for each key would take at least 8.
  const std::lock_guard lock{network.mutex};
  for (const auto& [position, content] : sorted) {
    const auto closest = std::ranges::min(network.everyone, {}, [target = position](const peer_info& peer) {
      return xor_distance(sha2_256(peer.id.data()), target);
    });
    EXPECT_EQ(std::ranges::count(network.holders[to_bytes(content.multihash())], closest.id), 1);
  }
}

TEST(dht_lookup, the_records_of_a_region_share_a_stream_of_at_most_256) {
  scripted_dht network{2, 20, never};
  const mailbox<result<std::size_t>> sent;
  network.client->event_loop().run([&] {
    for (int i = 0; i < 300; ++i)
      network.dht->provide(numbered_content(i), sent);
  });
  for (int i = 0; i < 300; ++i)
    EXPECT_EQ(must(sent.take()), 2U);
  for (const auto& server : network.servers)
    EXPECT_EQ(server.streams - server.lookups, 2U);
  const std::lock_guard lock{network.mutex};
  for (int i = 0; i < 300; ++i)
    EXPECT_EQ(network.holders[to_bytes(numbered_content(i).multihash())].size(), 2U);
}

TEST(dht_record_cache, a_sender_can_use_free_room_but_not_displace_a_smaller_one) {
  record_cache cache{{10'100, 10'100, 20, std::chrono::hours{1}}};
  const auto put = [&](std::uint8_t key, std::uint8_t sender) {
    must(cache.put({key}, identity_of(sender).id(), bytes(600), {}));
  };
  put(0, 1);
  for (std::uint8_t key = 1; key <= 30; ++key)
    put(key, 2);
  for (std::uint8_t key = 0; key <= 30; ++key)
    EXPECT_EQ(cache.get({key}, {}).size(), key == 0 || key > 21 ? 1U : 0U);
}

} // namespace
} // namespace weir::libp2p::test
