// What the DHT specification requires of a server. Loopback stands in for the internet.
#include "adapters/libp2p/routing/dht_addresses.hpp"
#include "adapters/libp2p/routing/dht_node.hpp"
#include "adapters/libp2p/routing/ipns.hpp"
#include "adapters/libp2p/routing/record_database.hpp"
#include "adapters/libp2p/routing/routing_table.hpp"
#include "tests/libp2p/support.hpp"

#include <atomic>
#include <fstream>

namespace weir::libp2p::test {
namespace {

using dht_kind = dht_message::kind;

constexpr const char* wan_protocol = "/ipfs/kad/1.0.0";
constexpr ipns::time_point server_time = std::chrono::sys_days{std::chrono::year{2030} / 1 / 2};

struct scratch_folder {
  scratch_folder() : path{testing::TempDir() + "weir-dht-" + must(identity::generate()).id().text()} {}
  scratch_folder(const scratch_folder&) = delete;
  scratch_folder& operator=(const scratch_folder&) = delete;
  ~scratch_folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  std::filesystem::path path;
};

kademlia_options wan_server_options() {
  kademlia_options options{.server = true, .wan_scope = address_scope::any};
  options.request_timeout = options.lookup_timeout = options.refresh_interval = never;
  options.clock = [] { return server_time; };
  return options;
}

/// A host in the network 127.SEED.0.0/16.
host_options options_in_own_network(std::uint8_t seed) {
  auto options = loopback_options();
  options.listen = {address_of("/ip4/127." + std::to_string(seed) + ".0.1/tcp/0")};
  return options;
}

struct wan_server {
  explicit wan_server(std::uint8_t seed, const kademlia_options& options = wan_server_options())
      : node{start_host(seed, options_in_own_network(seed))}, dht{must(kademlia::start(*node, options))} {}
  const peer_id& id() const { return node->info().id; }
  bool lists(const peer_id& peer) const { return std::ranges::count(dht->routing_peers(), peer, &peer_info::id) > 0; }

  std::unique_ptr<host> node;
  std::unique_ptr<kademlia> dht;
};

/// A ping follows the request on the same stream, so that one without a response can be awaited too.
dht_message ask_server(host& from, const wan_server& server, const dht_message& request) {
  must(dial(from, server.node->info()));
  const auto wire = concat(framed(request.encode()), framed(dht_message{dht_kind::ping}.encode()));
  return must(dht_message::decode(must(round_trip(from, server.id(), wan_protocol, wire)).value()));
}

/// Repeats a check that waits for another thread. The DHT has no events for these changes.
bool becomes_true(const std::function<bool()>& check) {
  for (int attempt = 0; attempt < 2'000'000; ++attempt)
    if (check())
      return true;
  return false;
}

bytes name_record(std::uint64_t sequence) {
  return must(ipns::create_record(identity_of(30), {"/ipfs/x", sequence, server_time + std::chrono::hours{1}, {}}));
}

/// /ip4/IP/udp/4001/quic-v1/webtransport
bytes browser_address(const std::string& ip) {
  return concat(address_of("/ip4/" + ip + "/udp/4001/quic-v1").data(), bytes{0xd1, 0x03});
}

TEST(dht_addresses, the_public_network_gets_no_private_address_or_name_even_an_opaque_one) {
  peer_info peer{identity_of(1).id(), {}};
  for (const char* text : {"/dns4/localhost/tcp/1", "/dns/NAS.Local./tcp/1", "/dns4/example.com/tcp/1",
                           "/ip4/10.0.0.1/tcp/1", "/p2p-circuit"})
    peer.add(address_of(text));
  for (const auto& address : {browser_address("44.0.0.1"), browser_address("10.0.0.1"), bytes{0xd1, 0x03}, bytes{0x04}})
    peer.add_encoded(address);
  const auto shown = with_addresses_in(must(decode_dht_peer(encode_dht_peer(peer))), address_scope::public_only);
  EXPECT_EQ(shown.addresses, std::vector{address_of("/dns4/example.com/tcp/1")});
  EXPECT_EQ(shown.opaque_addresses, std::vector<bytes>{browser_address("44.0.0.1")});
}

TEST(dht_routing_table, holds_three_peers_of_one_network_and_two_of_them_in_a_bucket) {
  EXPECT_NE(network_of(address_of("/ip4/44.1.0.1")), network_of(address_of("/ip4/44.2.0.1")));
  EXPECT_EQ(network_of(address_of("/ip4/17.1.0.1")), network_of(address_of("/ip4/17.2.0.1")));
  routing_table table{identity_of(0).id(), 20};
  const auto add_all_of_bucket = [&](std::size_t bucket) {
    for (std::uint8_t seed = 1; seed < 60; ++seed)
      if (table.bucket_of(identity_of(seed).id().data()) == bucket)
        table.on_heard({identity_of(seed).id(), {}}, network_of(address_of("/ip4/44.1." + std::to_string(seed) + ".1")),
                       {});
    return table.size();
  };
  EXPECT_EQ(add_all_of_bucket(0), 2U);
  EXPECT_EQ(add_all_of_bucket(1), 3U);
  EXPECT_TRUE(table.has_room_for(identity_of(60).id(), network_of(address_of("/ip4/44.2.0.1"))));
}

TEST(dht_server, serves_only_while_the_host_is_reachable_and_reports_a_move) {
  auto options = wan_server_options();
  options.needs_reachability = true;
  int moves = 0;
  options.on_moved = [&moves] { ++moves; };
  const wan_server server{1, options};
  const auto client = start_host(2);
  must(dial(*client, server.node->info()));
  const auto answers_when = [&](reachability found) {
    server.node->set_reachability(found);
    const bool is_server = server.dht->stats().is_server;
    EXPECT_EQ(round_trip(*client, server.id(), wan_protocol, framed(dht_message{dht_kind::ping}.encode())).ok(),
              is_server);
    return is_server;
  };
  EXPECT_FALSE(answers_when(reachability::unknown));
  EXPECT_TRUE(answers_when(reachability::reachable));
  EXPECT_FALSE(answers_when(reachability::unreachable));

  const auto moves_after = [&](const std::vector<multiaddr>& addresses) {
    server.node->set_addresses(address_source::confirmed, addresses);
    server.node->event_loop().run([] {});
    return moves;
  };
  const auto first = address_of("/ip4/44.0.0.1/tcp/1"), second = address_of("/ip4/44.0.0.2/tcp/1");
  EXPECT_EQ(moves_after({first}), 1);
  EXPECT_EQ(moves_after({first, second}), 1);
  EXPECT_EQ(moves_after({second}), 2);
}

TEST(dht_server, lists_an_inbound_peer_only_after_dialing_it_back) {
  const wan_server server{1}, honest{2};
  const auto decoy = start_host(9);
  const auto identified = watch(*server.node, peer_event::identified);
  std::vector<std::unique_ptr<host>> hidden;
  for (const auto& address :
       {decoy->info().addresses.front(), address_of(decoy->info().texts().front() + "/p2p-circuit")}) {
    auto options = loopback_options();
    options.announce = {address};
    const auto& peer = hidden.emplace_back(start_host(static_cast<std::uint8_t>(3 + hidden.size()), options));
    must(peer->add_protocol(wan_protocol, [](const stream_ptr&) {}));
    must(dial(*peer, server.node->info()));
    while (identified.take() != peer->info().id) {
    }
  }
  must(dial(*honest.node, server.node->info()));
  EXPECT_TRUE(becomes_true([&] { return server.lists(honest.id()); }));
  EXPECT_EQ(server.dht->routing_peers().size(), 1U);
}

TEST(dht_server, a_refresh_checks_distant_peers_and_removes_one_that_fails) {
  auto options = wan_server_options();
  options.bucket_size = 1;
  options.refresh_interval = milliseconds{40};
  const wan_server own{1, options};
  const routing_table positions{own.id(), 1};
  const auto seed_in = [&](bool is_distant) {
    std::uint8_t seed = 2;
    while ((positions.bucket_of(identity_of(seed).id().data()) == 0) != is_distant)
      ++seed;
    return seed;
  };
  const wan_server near{seed_in(false)};
  const auto distant = start_host(seed_in(true), options_in_own_network(seed_in(true)));
  // It answers the lookups for its bucket. The lookup of the host's own id goes to the near peer alone.
  must(distant->add_protocol(wan_protocol, [checked_key = to_bytes(own.id().data())](const stream_ptr& in) {
    in->read_message(dht_message::max_request_size, never, [in, checked_key](const auto& encoded) {
      if (encoded && *encoded && must(dht_message::decode(**encoded)).key != checked_key)
        in->write_message(**encoded);
    });
  }));
  must(dial(*own.node, near.node->info()));
  must(dial(*own.node, distant->info()));
  EXPECT_TRUE(becomes_true([&] { return !own.lists(distant->info().id); }));
  EXPECT_TRUE(own.lists(near.id()));
}

TEST(dht_server, find_node_names_a_recent_client_the_server_itself_and_the_sender) {
  const wan_server server{1}, other{2};
  const auto client = start_host(3);
  const auto identified = watch(*server.node, peer_event::identified),
             gone = watch(*server.node, peer_event::disconnected);
  must(dial(*client, server.node->info()));
  identified.take();
  client->disconnect(server.id());
  gone.take();
  must(dial(*server.node, other.node->info()));
  const auto first_for = [&](const peer_id& target) {
    return ask_server(*other.node, server, {dht_kind::find_node, to_bytes(target.data())}).closer_peers.at(0).texts();
  };
  EXPECT_EQ(first_for(client->info().id), client->info().texts());
  EXPECT_EQ(first_for(server.id()), server.node->info().texts());
  EXPECT_EQ(first_for(identity_of(99).id()), other.node->info().texts());
}

TEST(dht_server, keeps_records_with_addresses_that_it_cannot_read_across_a_restart) {
  const scratch_folder folder;
  auto options = wan_server_options();
  options.folder = folder.path;
  const auto client = start_host(2);
  const peer_info provider{client->info().id, client->info().addresses, {browser_address("127.0.0.1")}};
  const auto name = ipns::routing_key(identity_of(30).id());
  {
    const wan_server server{1, options};
    ask_server(*client, server, {dht_kind::add_provider, bytes(34), {}, {}, {provider}});
    ask_server(*client, server, {dht_kind::put_value, name, name_record(1)});
    EXPECT_GT(server.dht->stats().record_bytes, 0U);
  }
  const wan_server restarted{3, options};
  const auto found = ask_server(*client, restarted, {dht_kind::get_providers, bytes(34)}).providers;
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(encode_dht_peer(found.front()), encode_dht_peer(provider));
  EXPECT_EQ(ask_server(*client, restarted, {dht_kind::get_value, name}).value, name_record(1));
}

TEST(dht_server, reports_a_folder_that_it_cannot_use_and_refuses_provider_records) {
  const scratch_folder folder;
  std::ofstream{folder.path} << "not a folder";
  auto options = wan_server_options();
  options.folder = folder.path;
  std::atomic<int> reports = 0;
  options.on_record_error = [&reports](const error&) { ++reports; };
  const wan_server server{1, options}, provider{2};
  must(dial(*provider.node, server.node->info()));
  ASSERT_TRUE(becomes_true([&] { return provider.lists(server.id()); }));
  const auto refused = await<std::size_t>([&](auto done) { provider.dht->provide(cid::v0(bytes(32)), done); });
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().message, "No DHT peer accepted the provider record.");
  EXPECT_EQ(reports, 1);
}

TEST(dht_lookup, sends_the_newest_name_record_to_the_peers_that_lack_it) {
  const wan_server current{1}, outdated{2}, empty{3};
  auto options = wan_server_options();
  options.server = false;
  const wan_server reader{4, options};
  const auto name = ipns::routing_key(identity_of(30).id());
  ask_server(*reader.node, current, {dht_kind::put_value, name, name_record(2)});
  ask_server(*reader.node, outdated, {dht_kind::put_value, name, name_record(1)});
  must(dial(*reader.node, empty.node->info()));
  EXPECT_EQ(must(await<bytes>([&](auto done) { reader.dht->get_value(name, done); })), name_record(2));
  for (const auto* server : {&outdated, &empty})
    EXPECT_TRUE(becomes_true([&] {
      return ask_server(*reader.node, *server, {dht_kind::get_value, name}).value == name_record(2);
    }));
}

struct dht_record_database : testing::Test {
  static constexpr std::size_t record_cost = 64 + 2 * (1 + 38) + 100;

  void reopen(std::size_t max_records, std::size_t max_senders = 100) {
    records.reset();
    records.emplace(folder.path,
                    record_database::limits{max_records * record_cost, 2, std::chrono::hours{1}, max_senders},
                    [this](const error& why) { reported.push_back(why.message); });
  }
  void put(std::uint8_t key, std::uint8_t sender) {
    must(records->put({key}, identity_of(sender).id(), bytes(100, sender), now));
  }
  /// The senders of the key's records, as digits.
  std::string senders_of(std::uint8_t key) {
    std::string out;
    for (const auto& value : records->get({key}, now))
      out += std::to_string(value.at(0));
    return out;
  }

  scratch_folder folder;
  std::vector<std::string> reported;
  std::optional<record_database> records;
  ipns::time_point now = server_time;
};

TEST_F(dht_record_database, bounds_the_records_of_a_key_and_frees_expired_ones) {
  reopen(100);
  EXPECT_EQ(senders_of(1), "");
  EXPECT_FALSE(std::filesystem::exists(folder.path));
  for (const std::uint8_t sender : {1, 2, 1, 3})
    put(1, sender);
  EXPECT_EQ(senders_of(1), "13");
  now += std::chrono::minutes{30};
  put(2, 1);
  now += std::chrono::minutes{30};
  EXPECT_EQ(senders_of(1) + senders_of(2), "1");
  EXPECT_EQ(records->used_bytes(), record_cost);
}

TEST_F(dht_record_database, the_largest_sender_loses_its_oldest_record_also_after_a_restart) {
  reopen(5);
  put(0, 1);
  for (std::uint8_t key = 1; key <= 20; ++key) {
    put(key, 2);
    if (key == 10)
      reopen(5);
  }
  for (std::uint8_t key = 0; key <= 20; ++key)
    EXPECT_EQ(senders_of(key).size(), key == 0 || key > 16 ? 1U : 0U) << int{key};
}

TEST_F(dht_record_database, a_new_sender_replaces_the_smallest_at_the_limit) {
  reopen(100, 2);
  put(1, 1);
  put(2, 1);
  put(3, 2);
  put(4, 3);
  EXPECT_EQ(senders_of(1) + senders_of(2) + senders_of(3) + senders_of(4), "113");
}

TEST_F(dht_record_database, starts_empty_after_damage_and_recovers_from_an_error) {
  reopen(100);
  put(1, 1);
  records.reset();
  std::ofstream{folder.path / "CURRENT"} << "damaged";
  reopen(100);
  put(2, 2);
  EXPECT_EQ(senders_of(1) + senders_of(2), "2");
  ASSERT_EQ(reported.size(), 1U);
  EXPECT_NE(reported.back().find("discarded"), std::string::npos);

  records.reset();
  std::filesystem::remove_all(folder.path);
  std::ofstream{folder.path} << "not a folder";
  reopen(100);
  EXPECT_EQ(code_of(records->put({1}, identity_of(1).id(), {}, now)), errc::io);
  EXPECT_EQ(code_of(records->put({1}, identity_of(1).id(), {}, now)), errc::io);
  EXPECT_EQ(reported.size(), 2U) << "an error is reported once a minute";
  std::filesystem::remove(folder.path);
  now += std::chrono::minutes{1};
  put(3, 3);
  EXPECT_EQ(senders_of(3), "3");
}

} // namespace
} // namespace weir::libp2p::test
