#include "adapters/libp2p/core/protobuf.hpp"
#include "adapters/libp2p/routing/dht_message.hpp"
#include "adapters/libp2p/routing/ipns.hpp"
#include "adapters/libp2p/routing/record_cache.hpp"
#include "adapters/libp2p/routing/routing_table.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {
namespace {

using namespace std::chrono_literals;

constexpr ipns::time_point test_now = std::chrono::sys_days{std::chrono::year{2030} / 1 / 2};
constexpr const char* lan_protocol = "/ipfs/lan/kad/1.0.0";

ipns::entry entry_of(std::uint64_t sequence) {
  return {"/ipfs/" + std::to_string(sequence), sequence, test_now + 1h + 120ms, 5min};
}

struct dht_peer {
  dht_peer(std::uint8_t seed, bool server, dht_network network = dht_network::lan) : node{start_host(seed)} {
    kademlia_options options{network, server, 4, 3};
    options.request_timeout = options.lookup_timeout = never;
    options.clock = [] { return test_now; };
    dht = must(kademlia::start(*node, options));
  }
  result<std::size_t> join(const dht_peer& first) {
    return await<std::size_t>([&](auto done) { dht->bootstrap({first.node->info()}, done); });
  }
  result<std::size_t> publish(const identity& key, const ipns::entry& content) {
    return await<std::size_t>([&](auto done) { ipns::publish(*dht, key, content, done); });
  }
  result<ipns::entry> resolve(const peer_id& name) {
    return await<ipns::entry>([&](auto done) { ipns::resolve(*dht, name, done); });
  }
  result<std::vector<peer_info>> providers(const cid& content) {
    return await<std::vector<peer_info>>([&](auto done) { dht->find_providers(content, 10, done); });
  }

  std::unique_ptr<host> node;
  std::unique_ptr<kademlia> dht;
};

TEST(ipns_record, round_trips_and_is_bound_to_its_name_and_lifetime) {
  auto key = identity_of(1);
  auto record = must(ipns::create_record(key, entry_of(3)));
  EXPECT_NE(as_text(record).find("2030-01-02T01:00:00.12Z"), std::string::npos);
  EXPECT_TRUE(must(ipns::validate_record(key.id(), record, test_now)) == entry_of(3));
  EXPECT_EQ(code_of(ipns::validate_record(identity_of(2).id(), record, test_now)), errc::signature);
  EXPECT_EQ(code_of(ipns::validate_record(key.id(), record, test_now + 2h)), errc::precondition);
  EXPECT_EQ(code_of(ipns::create_record(key, {std::string(6000, 'x')})), errc::too_large);
}

TEST(ipns_record, unsigned_fields_cannot_change_its_meaning) {
  auto key = identity_of(1);
  auto record = must(ipns::create_record(key, entry_of(3)));
  auto outcome_with = [&](std::uint32_t field, bytes_view data, const peer_id& name) {
    auto changed = record;
    pb::put_bytes(changed, field, data); // the last occurrence of a field counts
    return code_of(ipns::validate_record(name, changed, test_now));
  };
  EXPECT_EQ(outcome_with(1, as_bytes("/ipfs/other"), key.id()), errc::malformed);
  EXPECT_EQ(outcome_with(8, {}, key.id()), errc::signature);
  EXPECT_EQ(outcome_with(7, key.key().encoded(), key.id()), errc::none);
  EXPECT_EQ(outcome_with(7, key.key().encoded(), identity_of(2).id()), errc::signature);
  EXPECT_EQ(outcome_with(15, bytes(ipns::max_record_size), key.id()), errc::too_large);
}

TEST(ipns_record, the_sequence_decides_before_the_expiry) {
  auto later = entry_of(1);
  later.expires += 1h;
  EXPECT_TRUE(ipns::is_newer(entry_of(2), later));
  EXPECT_TRUE(ipns::is_newer(later, entry_of(1)));
  EXPECT_FALSE(ipns::is_newer(later, later));
}

TEST(dht_routing_table, full_buckets_keep_their_peers_and_results_are_sorted_by_distance) {
  routing_table table{identity_of(0).id(), 3};
  for (std::uint8_t seed = 0; seed < 60; ++seed)
    table.update({identity_of(seed).id(), {}});
  auto key = identity_of(1).id();
  auto all = table.closest(key.data(), 100);
  EXPECT_EQ(all.front().id, key);
  EXPECT_EQ(std::ranges::count(all, 0U, [&](const peer_info& peer) { return table.bucket_of(peer.id.data()); }), 3);
  EXPECT_TRUE(std::ranges::is_sorted(
      all, {}, [&](const peer_info& peer) { return xor_distance(sha2_256(peer.id.data()), sha2_256(key.data())); }));
  table.remove(key);
  EXPECT_EQ(table.size(), all.size() - 1);
}

TEST(dht_record_cache, is_bounded_by_key_sender_size_and_age) {
  record_cache cache{{5000, 2500, 2, 1h}};
  auto put = [&](std::uint8_t key, std::uint8_t sender) {
    return code_of(cache.put({key}, identity_of(sender).id(), bytes(600, sender), test_now));
  };
  for (std::uint8_t sender : {1, 2, 2, 3})
    EXPECT_EQ(put(1, sender), errc::none);
  EXPECT_EQ(cache.get({1}, test_now), (std::vector<bytes>{bytes(600, 2), bytes(600, 3)}));
  EXPECT_EQ(put(2, 3), errc::none);
  EXPECT_EQ(put(3, 3), errc::overloaded);
  EXPECT_EQ(put(2, 3), errc::none);
  EXPECT_EQ(put(4, 4), errc::none);
  EXPECT_EQ(put(5, 5), errc::none);
  EXPECT_EQ(cache.get({1}, test_now).size(), 1U);
  EXPECT_TRUE(cache.get({5}, test_now + 1h).empty());
}

TEST(kademlia, a_swarm_finds_peers_providers_and_names_and_survives_a_departure) {
  std::deque<dht_peer> servers;
  for (std::uint8_t seed = 1; seed <= 12; ++seed) {
    servers.emplace_back(seed, true);
    if (seed > 1)
      must(servers.back().join(servers[seed - 2U]));
  }
  for (auto& from : servers) // fills the buckets, whatever the timing of the joins was
    for (auto& to : servers)
      if (&from != &to)
        must(dial(*from.node, to.node->info()));
  dht_peer writer{20, false}, reader{21, false};
  must(writer.join(servers.front()));
  must(reader.join(servers.back()));
  for (auto& server : servers)
    EXPECT_EQ(std::ranges::count(server.dht->routing_peers(), writer.node->info().id, &peer_info::id), 0);

  auto find = [&](const peer_id& id) { return await<peer_info>([&](auto done) { reader.dht->find_peer(id, done); }); };
  EXPECT_EQ(must(find(servers[3].node->info().id)).texts(), servers[3].node->info().texts());
  EXPECT_EQ(must(find(writer.node->info().id)).texts(), writer.node->info().texts());
  EXPECT_EQ(code_of(find(identity_of(99).id())), errc::not_found);

  auto content = must(cid_of({}, as_bytes("content")));
  EXPECT_TRUE(must(reader.providers(content)).empty());
  EXPECT_EQ(must(await<std::size_t>([&](auto done) { writer.dht->provide(content, done); })), 4U);

  auto key = identity_of(30);
  EXPECT_EQ(code_of(reader.resolve(key.id())), errc::not_found);
  EXPECT_EQ(must(writer.publish(key, entry_of(1))), 4U);
  must(writer.publish(key, entry_of(2)));
  EXPECT_EQ(code_of(writer.publish(key, entry_of(1))), errc::conflict);
  EXPECT_EQ(code_of(reader.publish(key, entry_of(1))), errc::unreachable);

  servers.front().dht.reset();
  EXPECT_TRUE(must(reader.resolve(key.id())) == entry_of(2));
  EXPECT_EQ(must(reader.providers(content)).at(0).texts(), writer.node->info().texts());
}

TEST(kademlia, a_server_refuses_forged_records) {
  dht_peer server{1, true};
  auto forger = start_host(2);
  must(dial(*forger, server.node->info()));
  auto send = [&](const dht_message& message) {
    return round_trip(*forger, server.node->info().id, lan_protocol, framed(message.encode()));
  };
  using kind = dht_message::kind;
  auto record = must(ipns::create_record(identity_of(2), entry_of(1)));
  EXPECT_TRUE(send({kind::put_value, ipns::routing_key(identity_of(2).id()), record}));
  EXPECT_FALSE(send({kind::put_value, ipns::routing_key(identity_of(3).id()), record}));
  EXPECT_FALSE(send({kind::put_value, to_bytes(as_bytes("/other/key")), record}));
  auto key_name = concat(as_bytes("/pk/"), identity_of(3).id().data());
  EXPECT_FALSE(send({kind::put_value, key_name, identity_of(2).key().encoded()}));
  EXPECT_TRUE(send({kind::put_value, key_name, identity_of(3).key().encoded()}));
  EXPECT_FALSE(send({kind::add_provider, bytes(34), {}, {}, {{identity_of(3).id(), forger->info().addresses}}}));
  EXPECT_TRUE(must(dht_message::decode(must(send({kind::get_providers, bytes(34)})).value())).providers.empty());
  EXPECT_FALSE(send({kind::find_node, bytes(dht_message::max_key_size + 1)}));
}

TEST(kademlia, a_client_ignores_a_forged_value) {
  auto forger = start_host(2);
  auto name = identity_of(3).id();
  auto record = must(ipns::create_record(identity_of(2), entry_of(1)));
  must(forger->add_protocol(lan_protocol, [&](const stream_ptr& client) {
    client->write_message(dht_message{dht_message::kind::get_value, ipns::routing_key(name), record}.encode());
  }));
  dht_peer client{1, false};
  must(dial(*client.node, forger->info()));
  EXPECT_EQ(code_of(client.resolve(name)), errc::not_found);
}

TEST(kademlia, the_public_network_neither_uses_nor_announces_loopback_addresses) {
  dht_peer first{1, true, dht_network::wan}, second{2, true, dht_network::wan};
  must(dial(*second.node, first.node->info()));
  EXPECT_EQ(code_of(second.join(first)), errc::unreachable);
  EXPECT_TRUE(second.dht->routing_peers().empty());
  auto content = must(cid_of({}, {}));
  EXPECT_EQ(code_of(await<std::size_t>([&](auto done) { second.dht->provide(content, done); })), errc::precondition);
}

TEST(kademlia, a_running_lookup_ends_when_the_service_stops) {
  dht_peer server{1, true}, client{2, false};
  must(client.join(server));
  mailbox<result<peer_info>> outcome;
  server.node->event_loop().run([&] {
    client.dht->find_peer(identity_of(9).id(), outcome);
    client.dht.reset();
  });
  EXPECT_EQ(code_of(outcome.take()), errc::shutting_down);
}

} // namespace
} // namespace weir::libp2p::test
