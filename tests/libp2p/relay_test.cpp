// Reservations, circuits and hole punching, with a relay of the test's own. tests/interop/nat_test.py has real NATs.
#include "adapters/libp2p/circuit/messages.hpp"
#include "adapters/libp2p/host/relay_reservations.hpp"
#include "adapters/libp2p/transport/socket.hpp"
#include "tests/libp2p/transport_support.hpp"

#include <atomic>
#include <set>

namespace weir::libp2p::test {
namespace {

using circuit::relay_action;
namespace relay_status = circuit::relay_status;

void forward_circuit(const stream_ptr& from, const stream_ptr& to) {
  from->read_some(4096, no_timeout, [from, to](const auto& data) {
    if (!data || !*data)
      return to->reset();
    to->write(**data);
    forward_circuit(from, to);
  });
}

class test_relay {
public:
  test_relay(std::uint8_t seed, const std::string& address) : node{start_host(seed, listening_on(address))} {
    must(node->add_protocol(circuit::hop_protocol, [this](const stream_ptr& hop) {
      hop->read_message(circuit::max_message_size, never, [this, hop](const auto& read) {
        if (read && *read)
          serve(hop, must(circuit::decode_hop(**read)));
      });
    }));
  }
  multiaddr circuit_address() const { return must(circuit_through(id, node->info().addresses.front())); }

  std::atomic<bool> refuses{false}, needs_reservation{true};
  std::atomic<int> circuits{0};
  mailbox<peer_id> requests; ///< for reservations

private:
  void serve(const stream_ptr& hop, const circuit::relay_message& request) {
    if (request.action == relay_action::reserve) {
      reserved_.insert(hop->peer());
      hop->write_message(circuit::encode_hop(
          {.code = refuses ? relay_status::reservation_refused : relay_status::ok,
           .expiry = 1,
           .relay_addresses = {address_of(host_.info().texts().front()), address_of("/dns/h/tcp/443/wss")}}));
      return requests(hop->peer());
    }
    if (needs_reservation && !reserved_.contains(request.peer))
      return hop->write_message(circuit::encode_hop({.code = relay_status::no_reservation}));
    host_.open_stream(request.peer, {circuit::stop_protocol}, [this, hop](const result<stream_ptr>& stop) {
      if (!stop)
        return;
      (*stop)->write_message(circuit::encode_stop({.action = relay_action::connect, .peer = hop->peer()}));
      (*stop)->read_message(circuit::max_message_size, never, [this, hop, to = *stop](const auto& read) {
        if (!read || !*read || must(circuit::decode_stop(**read)).code != relay_status::ok)
          return hop->write_message(circuit::encode_hop({.code = relay_status::connection_failed}));
        ++circuits;
        hop->write_message(circuit::encode_hop({.code = relay_status::ok}));
        forward_circuit(hop, to);
        forward_circuit(to, hop);
      });
    });
  }

  std::set<peer_id> reserved_;

public:
  std::unique_ptr<host> node; ///< stops before the members that its handlers use
  peer_id id = node->info().id;

private:
  host& host_ = *node; ///< for the handlers, which still run after `node.reset()` has cleared the pointer
};

/// `hidden` announces only its circuit addresses.
class relayed_peer : public testing::Test {
protected:
  static host_options options_for(const std::string& address) {
    auto options = listening_on(address);
    options.outside = address_scope::any;
    options.limits.hole_punch_interval = never;
    return options;
  }
  void start_hidden(host_options options) {
    hidden = start_host(2, std::move(options));
    serve_mirror(*hidden);
    reservations = must(relay_reservations::start(*hidden, reserving));
    must(dial(*hidden, relay.node->info()));
  }
  void reserve() {
    hidden->set_reachability(reachability::unreachable);
    await_circuits({relay.circuit_address()});
  }
  void await_circuits(const std::vector<multiaddr>& expected) {
    await_own_state(*hidden, [&](own_status state) {
      std::erase_if(state.announced, std::not_fn(has_relay_part));
      return state.announced == expected;
    });
  }
  peer_info through_relay() const { return {identity_of(2).id(), {relay.circuit_address()}}; }

  reservation_options reserving{1, address_scope::any, never, never, never, never};
  test_relay relay{9, quic_loopback};
  std::unique_ptr<host> hidden;
  std::unique_ptr<relay_reservations> reservations;
};

TEST_F(relayed_peer, dials_back_a_peer_that_can_be_dialed) {
  start_hidden(options_for(quic_loopback));
  reserve();
  const auto dialer = start_host(1, options_for(tcp_loopback));
  must(dial(*dialer, through_relay()));
  const auto seen = dialer->status_of(hidden->info().id).value();
  EXPECT_FALSE(seen.outbound);
  EXPECT_EQ(transport_of(seen.remote), transport_kind::tcp);
  EXPECT_EQ(relay.circuits, 1);
  relay.node.reset();
  EXPECT_TRUE(mirrors(*dialer, *hidden, bytes(1 << 20, 1)));
}

TEST_F(relayed_peer, exchanges_observed_addresses_with_a_peer_that_announces_none) {
  start_hidden(options_for(quic_loopback));
  reserve();
  auto options = options_for(quic_loopback);
  options.announce = {address_of("/dns4/nowhere.test/udp/1/quic-v1")};
  const auto dialer = start_host(1, options);
  must(dial(*dialer, through_relay()));
  const auto seen = dialer->status_of(hidden->info().id).value();
  EXPECT_TRUE(seen.outbound);
  EXPECT_EQ(seen.remote, hidden->info().addresses.front());
  EXPECT_TRUE(mirrors(*dialer, *hidden, bytes(1000, 1)));
}

TEST_F(relayed_peer, is_not_connected_if_hole_punching_fails_and_dials_no_private_address) {
  auto options = options_for(quic_loopback);
  options.outside = address_scope::public_only; // so it has no address to offer, and refuses the dialer's
  options.limits.hole_punch_interval = milliseconds{5};
  start_hidden(options);
  reserve();
  const auto dialer = start_host(1, options_for(tcp_loopback));
  EXPECT_EQ(code_of(dial(*dialer, through_relay())), errc::unreachable);
  EXPECT_EQ(relay.circuits, 1);
  EXPECT_FALSE(dialer->status_of(hidden->info().id));
  EXPECT_FALSE(hidden->status_of(dialer->info().id));
}

TEST_F(relayed_peer, is_dialed_only_where_a_direct_connection_can_follow) {
  start_hidden(options_for(quic_loopback));
  const auto dialer = start_host(1, options_for(tcp_loopback));
  EXPECT_EQ(dial(*dialer, through_relay()).error().message, "The peer has no reservation at the relay.");
  reserve();
  auto without_listener = options_for(tcp_loopback);
  without_listener.listen.clear();
  EXPECT_EQ(code_of(dial(*start_host(3, without_listener), through_relay())), errc::unreachable);
  EXPECT_EQ(code_of(dial(*dialer, through_relay(), address_scope::public_only)), errc::forbidden);
  const dial_options for_a_query{.value = peer_value::none, .background = true};
  EXPECT_EQ(code_of(await<void>([&](auto done) { dialer->dial(through_relay(), for_a_query, done); })),
            errc::unreachable);
  EXPECT_EQ(relay.circuits, 0);
  EXPECT_EQ(code_of(dial(*start_host(4), through_relay())), errc::unreachable) << "it has no outside address";
}

TEST_F(relayed_peer, refuses_circuits_from_other_relays_from_refused_peers_and_over_the_limit) {
  auto options = options_for(quic_loopback);
  options.admit = [stranger = identity_of(3).id()](const peer_id& peer) { return peer != stranger; };
  start_hidden(options);
  relay.needs_reservation = false;
  const auto dialer = start_host(1, options_for(tcp_loopback));
  EXPECT_FALSE(dial(*dialer, through_relay()));
  reserve();
  EXPECT_FALSE(dial(*start_host(3, options_for(tcp_loopback)), through_relay()));
  reservations.reset();
  options.limits.max_relayed = 0;
  const auto gone = watch(*relay.node, peer_event::disconnected);
  hidden.reset();
  while (gone.take() != identity_of(2).id()) {
  }
  start_hidden(options);
  reserve();
  EXPECT_FALSE(dial(*dialer, through_relay()));
  EXPECT_EQ(relay.circuits, 0);
}

TEST_F(relayed_peer, is_dialed_again_in_the_same_round_if_tcp_is_reset) {
  auto& loop = relay.node->event_loop();
  std::optional<tcp_socket> nat;
  const mailbox<bool> attempts;
  auto options = options_for(quic_loopback);
  loop.run([&] {
    options.announce = {must(nat.emplace(loop).listen(address_of(tcp_loopback), [attempts](auto) { attempts(true); }))};
  });
  start_hidden(options);
  reserve();
  options.announce = {address_of("/dns4/nowhere.test/udp/1/quic-v1")};
  const auto dialer = start_host(1, options);
  dialer->connect(through_relay(), address_scope::any, [](const status&) {});
  EXPECT_TRUE(attempts.take() && attempts.take());
  loop.run([&] { nat.reset(); });
}

TEST_F(relayed_peer, limits_the_direct_attempts_that_peers_can_cause) {
  auto options = options_for(quic_loopback);
  options.limits.max_dials = 1;
  start_hidden(options);
  reserve();
  const plain_udp first, second;
  auto announcing = options_for(tcp_loopback);
  announcing.announce = {first.address(), second.address()};
  const auto dialer = start_host(1, announcing);
  dialer->connect(through_relay(), address_scope::any, [](const status&) {});
  EXPECT_GE(first.receive().second.size(), 1200U);
  hidden->event_loop().run([] {}); // A second attempt would have sent its first packet in the same turn.
  first.send(second.address(), bytes(1));
  EXPECT_EQ(second.receive().first, first.address());
}

TEST_F(relayed_peer, holds_a_reservation_only_while_it_is_unreachable) {
  start_hidden(options_for(quic_loopback));
  EXPECT_FALSE(hidden->is_protected(relay.id));
  reserve();
  EXPECT_TRUE(hidden->is_protected(relay.id));
  hidden->set_reachability(reachability::reachable);
  await_circuits({});
  EXPECT_FALSE(hidden->is_protected(relay.id));
}

TEST_F(relayed_peer, renews_and_replaces_a_relay_that_refuses_or_goes) {
  reserving.min_renewal = milliseconds{5};
  test_relay second{10, tcp_loopback}, third{11, websocket_loopback};
  start_hidden(options_for(quic_loopback));
  reserve();
  for (int i = 0; i < 3; ++i)
    EXPECT_EQ(relay.requests.take(), hidden->info().id);
  must(dial(*hidden, second.node->info()));
  relay.refuses = true;
  await_circuits({second.circuit_address()});
  second.node.reset();
  await_circuits({});
  must(dial(*hidden, third.node->info()));
  await_circuits({third.circuit_address()});
  EXPECT_FALSE(hidden->is_protected(relay.id) || hidden->is_protected(second.id));
}

TEST(libp2p_circuit_messages, have_the_published_field_numbers) {
  const auto id = identity_of(1).id();
  const auto peer = "12280a26" + to_hex(id.data());
  EXPECT_EQ(to_hex(circuit::encode_hop({.action = relay_action::reserve})), "0800");
  EXPECT_EQ(to_hex(circuit::encode_hop({.action = relay_action::connect, .peer = id})), "0801" + peer);
  EXPECT_EQ(to_hex(circuit::encode_stop({.code = relay_status::ok})), "08012064");
  EXPECT_EQ(must(circuit::decode_stop(from_hex("0800" + peer + "1a020878").value())).peer, id);
  // A reservation with a readable and an unreadable address and a voucher, then a limit and the status.
  const auto granted =
      must(circuit::decode_hop(from_hex("08021a13080712080401020304060050120284011a0100220208782864").value()));
  EXPECT_EQ(granted,
            (circuit::relay_message{.code = 100, .expiry = 7, .relay_addresses = {address_of("/ip4/1.2.3.4/tcp/80")}}));
  EXPECT_EQ(to_hex(circuit::encode_punch({true})), "08ac02");
  EXPECT_EQ(to_hex(circuit::encode_punch({false, granted.relay_addresses})), "086412080401020304060050");
  for (const auto* bad : {"0803", "0801", "080112030a0100", "1a05"})
    EXPECT_EQ(code_of(circuit::decode_hop(from_hex(bad).value())), errc::malformed) << bad;
  EXPECT_EQ(code_of(circuit::decode_punch({})), errc::malformed);
}

TEST(libp2p_hole_punch, tcp_dials_from_the_listen_port_and_no_other_listener_gets_it) {
  loop::uv_loop loop{"punch"};
  loop.start();
  std::optional<tcp_socket> own, remote, dialing, rival;
  multiaddr own_address;
  const mailbox<multiaddr> arrived;
  loop.run([&] {
    own_address = must(own.emplace(loop).listen(address_of(tcp_loopback), [](auto) {}));
    const auto target = must(remote.emplace(loop).listen(
        address_of(tcp_loopback), [arrived](const auto& accepted) { arrived(must(accepted->remote_address())); }));
    EXPECT_TRUE(dialing.emplace(loop).share_port_of(*own));
    must(dialing->connect(target, [](const status&) {}));
    EXPECT_EQ(code_of(rival.emplace(loop).listen(own_address, [](auto) {})), errc::io);
  });
  EXPECT_EQ(arrived.take(), own_address);
  loop.run([&] {
    for (auto* socket : {&own, &remote, &dialing, &rival})
      socket->reset();
  });
}

} // namespace
} // namespace weir::libp2p::test
