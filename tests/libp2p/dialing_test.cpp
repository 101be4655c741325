// Dial back-off, the choice of connections at the limit, finding addresses, and bootstrapping.
#include "adapters/libp2p/host/bootstrapper.hpp"
#include "adapters/libp2p/host/peer_store.hpp"
#include "adapters/libp2p/host/peering.hpp"
#include "tests/libp2p/transport_support.hpp"

#include <atomic>
#include <set>

namespace weir::libp2p::test {
namespace {

status dial_as(host& from, const peer_info& to, const dial_options& how) {
  return await<void>([&](auto done) { from.dial(to, how, done); });
}

/// A host that refuses every peer until it is opened.
struct closed_host {
  explicit closed_host(std::uint8_t seed) {
    auto options = loopback_options();
    options.admit = [open = is_open](const peer_id&) { return open->load(); };
    node = start_host(seed, options);
  }
  std::shared_ptr<std::atomic<bool>> is_open = std::make_shared<std::atomic<bool>>(false);
  std::unique_ptr<host> node;
};

TEST(libp2p_peer_store, back_off_doubles_for_each_address_and_ends_with_a_connection) {
  peer_store store{milliseconds{10}, milliseconds{30}};
  const auto id = identity_of(1).id();
  const peer_info wrong{id, {address_of("/ip4/192.0.2.1/tcp/1")}}, right{id, {address_of("/ip4/192.0.2.2/tcp/1")}};
  const auto is_open = [&](const peer_info& peer, int time) {
    return !store.without_failed(peer, milliseconds{time}).addresses.empty();
  };
  for (const auto& [failure, end] : {std::pair{0, 10}, {10, 30}, {30, 60}, {60, 90}}) {
    store.on_failed(wrong, milliseconds{failure});
    store.on_failed(wrong, milliseconds{failure}); // a second caller of the same dial
    EXPECT_FALSE(is_open(wrong, end - 1));
    EXPECT_TRUE(is_open(wrong, end));
    EXPECT_TRUE(is_open(right, failure));
  }
  store.on_connected(right, milliseconds{61});
  EXPECT_TRUE(is_open(wrong, 61));
  EXPECT_EQ(store.addresses_of(id).addresses, right.addresses);
}

TEST(libp2p_dialing, back_off_delays_neither_a_requested_dial_nor_a_protected_peer) {
  auto options = loopback_options();
  options.limits.min_dial_backoff = options.limits.max_dial_backoff = never;
  const auto own = start_host(1, options), other = start_host(2);
  const peer_info absent{identity_of(3).id(), other->info().addresses};
  const dial_options background{.background = true};
  EXPECT_EQ(code_of(dial_as(*own, absent, background)), errc::unauthenticated);
  EXPECT_EQ(code_of(dial_as(*own, absent, background)), errc::overloaded);
  EXPECT_EQ(code_of(dial(*own, absent)), errc::unauthenticated);
  own->protect(absent.id);
  EXPECT_EQ(code_of(dial_as(*own, absent, background)), errc::unauthenticated);
}

/// Dials a peer whose first eight addresses drop all QUIC packets.
status dial_after_silent_addresses(const std::string& listen, milliseconds connect_timeout) {
  auto options = loopback_options();
  options.limits.connect_timeout = connect_timeout;
  const auto own = start_host(1, options), other = start_host(2, listening_on(listen));
  const std::array<plain_udp, 8> silent;
  peer_info peer{other->info().id, {}};
  for (const auto& socket : silent)
    peer.add(socket.address());
  peer.add(other->info().addresses.front());
  return dial(*own, peer);
}

TEST(libp2p_dialing, silent_addresses_do_not_delay_another_transport) {
  EXPECT_TRUE(dial_after_silent_addresses(tcp_loopback, never));
}

TEST(libp2p_dialing, silent_addresses_give_way_to_the_later_ones) {
  EXPECT_TRUE(dial_after_silent_addresses(quic_loopback, milliseconds{100}));
}

TEST(libp2p_dialing, at_the_limit_the_least_valuable_peer_makes_room) {
  auto options = loopback_options();
  options.limits.max_connections = 4;
  const auto own = start_host(1, options);
  std::vector<std::unique_ptr<host>> peers;
  const auto add = [&](peer_value value) {
    peers.push_back(start_host(static_cast<std::uint8_t>(2 + peers.size())));
    return code_of(dial_as(*own, peers.back()->info(), {.value = value}));
  };
  const auto connected = [&] {
    std::string numbers;
    for (std::size_t i = 0; i < peers.size(); ++i)
      numbers += own->status_of(peers[i]->info().id) ? std::to_string(i) : "";
    return numbers;
  };
  for (const auto value : {peer_value::none, peer_value::transfer, peer_value::routing, peer_value::none})
    ASSERT_EQ(add(value), errc::none);
  own->protect(peers[0]->info().id);
  peers.push_back(start_host(6));
  must(dial(*peers.back(), own->info())); // An inbound peer is admitted too.
  EXPECT_EQ(connected(), "0124");
  EXPECT_EQ(add(peer_value::requested), errc::none);
  EXPECT_EQ(connected(), "0125");
  EXPECT_EQ(add(peer_value::transfer), errc::none);
  EXPECT_EQ(connected(), "0156");
  EXPECT_EQ(add(peer_value::none), errc::overloaded);
  EXPECT_EQ(add(peer_value::transfer), errc::none);
  EXPECT_EQ(connected(), "0168");
}

TEST(libp2p_dialing, a_full_host_closes_idle_connections_down_to_the_low_water_mark) {
  auto options = loopback_options();
  options.limits.max_connections = 8;
  options.limits.idle_after = milliseconds{0};
  const auto own = start_host(1, options);
  const auto gone = watch(*own, peer_event::disconnected);
  std::vector<std::unique_ptr<host>> peers;
  for (std::uint8_t i = 0; i < 8; ++i) {
    const auto& added = peers.emplace_back(start_host(static_cast<std::uint8_t>(2 + i)))->info();
    if (i == 0 || i == 7)
      own->protect(added.id);
    must(dial_as(*own, added, {.value = i == 0 || i == 3 || i == 5 ? peer_value::none : peer_value::routing}));
    EXPECT_TRUE(i == 7 || own->peers().size() == peers.size());
  }
  EXPECT_EQ((std::set{gone.take(), gone.take()}), (std::set{peers[3]->info().id, peers[5]->info().id}));
  EXPECT_EQ(own->peers().size(), 6U);
}

TEST(libp2p_dialing, idle_connections_close_below_the_limit_except_protected_and_awaited_ones) {
  auto options = loopback_options();
  options.limits.high_water = 4;
  options.limits.low_water = 1;
  options.limits.idle_after = milliseconds{0};
  const auto own = start_host(1, options), member = start_host(2), slow = start_host(3);
  const auto gone = watch(*own, peer_event::disconnected);
  own->protect(member->info().id);
  must(dial(*own, member->info()));
  const auto keep_open = [](const stream_ptr& held) { held->read_some(1, never, [held](const auto&) {}); };
  must(slow->add_protocol("/slow", keep_open));
  must(dial(*own, slow->info()));
  must(await<void>([&](auto done) {
    own->open_stream(slow->info().id, {"/slow"}, [=](const result<stream_ptr>& opened) {
      keep_open(*opened);
      done(status{});
    });
  }));
  const auto first = start_host(4), second = start_host(5), third = start_host(6);
  must(dial_as(*own, first->info(), {.value = peer_value::none}));
  must(dial_as(*own, second->info(), {.value = peer_value::routing}));
  EXPECT_EQ(own->peers().size(), 4U); // The member does not count.
  own->dial(third->info(), {.value = peer_value::none}, [](const status&) {});
  EXPECT_EQ((std::set{gone.take(), gone.take(), gone.take()}),
            (std::set{first->info().id, second->info().id, third->info().id}));
  EXPECT_EQ(own->peers().size(), 2U);
}

TEST(libp2p_dialing, connections_with_recent_traffic_stay_above_the_high_water_mark) {
  auto options = loopback_options();
  options.limits.high_water = 1;
  options.limits.low_water = 0;
  options.limits.idle_after = never;
  const auto own = start_host(1, options), first = start_host(2), second = start_host(3);
  must(dial_as(*own, first->info(), {.value = peer_value::none}));
  must(dial_as(*own, second->info(), {.value = peer_value::none}));
  EXPECT_EQ(own->peers().size(), 2U);
}

TEST(libp2p_dialing, one_outside_address_has_few_inbound_connections_and_a_private_one_has_more) {
  auto options = loopback_options();
  options.limits.max_connections_per_subscriber = 1;
  const auto on_lan = start_host(1, options);
  options.outside = address_scope::any;
  const auto on_internet = start_host(2, options), first = start_host(3), second = start_host(4);
  for (const auto* server : {&on_lan, &on_internet})
    must(dial(*first, (*server)->info()));
  EXPECT_TRUE(dial(*second, on_lan->info()));
  EXPECT_FALSE(dial(*second, on_internet->info()));
}

TEST(libp2p_dialing, a_peer_without_addresses_is_looked_up_once_and_then_remembered) {
  const auto own = start_host(1), other = start_host(2), listed = start_host(3);
  const auto lookups = std::make_shared<std::atomic<int>>(0);
  own->set_peer_finder([lookups, known = std::vector{other->info(), listed->info()}](const peer_id& peer, auto found) {
    ++*lookups;
    const auto match = std::ranges::find(known, peer, &peer_info::id);
    found(match == known.end() ? std::vector<multiaddr>{} : match->addresses);
  });
  const peer_info bare{other->info().id, {}};
  EXPECT_EQ(code_of(dial(*own, bare)), errc::unreachable);
  EXPECT_EQ(code_of(dial_as(*own, bare, {.scope = address_scope::public_only, .find_addresses = true})),
            errc::forbidden);
  EXPECT_TRUE(dial_as(*own, bare, {.find_addresses = true}));
  own->disconnect(bare.id);
  EXPECT_TRUE(dial_as(*own, bare, {.find_addresses = true}));
  EXPECT_EQ(*lookups, 2);
  EXPECT_EQ(code_of(dial_as(*own, {identity_of(9).id(), {}}, {.find_addresses = true})), errc::unreachable);

  const auto connected = watch(*own, peer_event::identified);
  peering kept{*own, {milliseconds{2}, milliseconds{20}}};
  kept.add({listed->info().id, other->info().addresses}); // It has moved from there.
  EXPECT_EQ(connected.take(), listed->info().id);
}

constexpr dial_options as_provider{.value = peer_value::transfer, .background = true, .find_addresses = true};

TEST(libp2p_dialing, a_moved_provider_is_found_behind_an_outdated_answer_and_then_remembered) {
  const auto own = start_host(1), moved = start_host(2), first = start_host(3), second = start_host(4);
  own->set_address_finder([old = second->info(), current = moved->info()](const peer_info& failed, auto found) {
    found(failed.addresses.size() == 1 ? old.addresses : current.addresses);
  });
  const peer_info record{moved->info().id, first->info().addresses};
  EXPECT_TRUE(dial_as(*own, record, as_provider));
  own->set_address_finder({});
  own->disconnect(record.id);
  EXPECT_TRUE(dial_as(*own, record, as_provider));
}

TEST(libp2p_dialing, a_provider_is_looked_up_while_its_address_is_silent) {
  auto options = loopback_options();
  options.limits.connect_timeout = milliseconds{2};
  options.limits.dial_timeout = options.limits.handshake_timeout = never;
  const auto own = start_host(1, options), moved = start_host(2);
  own->set_peer_finder([current = moved->info()](const peer_id&, auto found) { found(current.addresses); });
  const plain_udp silent;
  EXPECT_TRUE(
      dial_as(*own, {moved->info().id, {silent.address()}}, {.value = peer_value::transfer, .find_addresses = true}));
}

TEST(libp2p_dialing, lookups_of_a_provider_that_has_gone_back_off_and_keep_to_the_scope) {
  auto options = loopback_options();
  options.limits.min_dial_backoff = options.limits.max_dial_backoff = never;
  const auto own = start_host(1, options), other = start_host(2), hidden = start_host(3);
  const auto lookups = std::make_shared<std::atomic<int>>(0);
  own->set_peer_finder([lookups, current = hidden->info()](const peer_id& peer, auto found) {
    ++*lookups;
    found(peer == current.id ? current.addresses : std::vector<multiaddr>{});
  });
  const peer_info gone{identity_of(9).id(), other->info().addresses};
  EXPECT_EQ(code_of(dial_as(*own, gone, as_provider)), errc::unauthenticated);
  EXPECT_EQ(code_of(dial_as(*own, gone, as_provider)), errc::overloaded);
  EXPECT_EQ(*lookups, 1);
  auto restricted = as_provider;
  restricted.scope = address_scope::public_only;
  EXPECT_EQ(code_of(dial_as(*own, {hidden->info().id, gone.addresses}, restricted)), errc::forbidden);
  EXPECT_EQ(*lookups, 2);
}

TEST(libp2p_dialing, the_last_address_of_a_long_list_does_not_wait_for_the_silent_ones) {
  auto options = loopback_options();
  options.limits.connect_timeout = options.limits.dial_timeout = options.limits.handshake_timeout = never;
  const auto own = start_host(1, options), other = start_host(2, listening_on(quic_loopback));
  const std::array<plain_udp, 40> silent;
  peer_info peer{other->info().id, {}};
  for (const auto& socket : silent)
    peer.add_candidate(socket.address());
  peer.add_candidate(other->info().addresses.front());
  EXPECT_TRUE(dial(*own, peer));
}

TEST(libp2p_bootstrapper, redials_a_bootstrap_peer_that_was_down_or_has_gone) {
  const closed_host hub{2};
  const auto own = start_host(1);
  const auto connected = watch(*hub.node, peer_event::identified);
  const mailbox<peer_id> failed;
  bootstrap_options options{{hub.node->info()}};
  options.first_retry = options.interval = milliseconds{5};
  options.on_failure = [failed](const peer_id& peer, const error&) { failed(peer); };
  const bootstrapper joining{*own, options};
  EXPECT_EQ(failed.take(), hub.node->info().id);
  *hub.is_open = true;
  EXPECT_EQ(connected.take(), own->info().id);
  hub.node->disconnect(own->info().id);
  EXPECT_EQ(connected.take(), own->info().id);
}

TEST(libp2p_bootstrapper, saves_dht_servers_and_dials_them_when_no_bootstrap_peer_answers) {
  const closed_host hub{2};
  const auto server = start_host(3), client = start_host(4);
  must(server->add_protocol("/ipfs/kad/1.0.0", [](const stream_ptr&) {}));
  bootstrap_options options{{hub.node->info()}};
  const mailbox<std::vector<peer_info>> saved;
  options.save = saved;
  options.first_retry = options.interval = never;
  {
    const auto own = start_host(1);
    const bootstrapper joining{*own, options};
    must(dial(*own, server->info()));
    must(dial(*own, client->info()));
  }
  options.saved_peers = saved.take();
  ASSERT_EQ(options.saved_peers.size(), 1U);
  const auto restarted = start_host(1);
  const auto connected = watch(*restarted, peer_event::identified);
  const bootstrapper joining{*restarted, options};
  EXPECT_EQ(connected.take(), server->info().id);
}

} // namespace
} // namespace weir::libp2p::test
