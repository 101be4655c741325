// What hosts and streams promise, on each transport.
#include "tests/libp2p/transport_support.hpp"
#include "tests/support/noise.hpp"

namespace weir::libp2p::test {
namespace {

class each_transport : public testing::TestWithParam<const char*> {
protected:
  /// Connects `dialer` to `listener`, which serves /mirror.
  void start() {
    dialer = start_host(1, dialer_options);
    listener = start_host(2, listener_options);
    serve_mirror(*listener);
    must(dial(*dialer, listener->info()));
  }
  result<std::optional<bytes>> ask(const std::string& protocol, const bytes& request) {
    return round_trip(*dialer, listener->info().id, protocol, request);
  }

  host_options dialer_options = loopback_options(), listener_options = listening_on(GetParam());
  std::unique_ptr<host> dialer, listener;
};

TEST_P(each_transport, carries_large_messages_in_both_directions) {
  start();
  serve_mirror(*dialer);
  const auto seen = dialer->status_of(listener->info().id).value();
  EXPECT_EQ(seen.remote, listener->info().addresses.front());
  EXPECT_EQ(seen.info.addresses, listener->info().addresses);
  EXPECT_EQ(transport_of(listener->status_of(dialer->info().id).value().remote), transport_of(seen.remote));
  const auto data = weir::test::noise(5 << 20, 1);
  EXPECT_TRUE(mirrors(*dialer, *listener, data));
  EXPECT_TRUE(mirrors(*listener, *dialer, data));
  EXPECT_GT(dialer->status_of(seen.info.id).value().bytes_received, 2 * data.size());
  EXPECT_EQ(code_of(ask("/other", {})), errc::unsupported);
}

TEST_P(each_transport, runs_streams_side_by_side) {
  start();
  const mailbox<bool> equal;
  constexpr unsigned count = 40;
  for (unsigned i = 0; i < count; ++i)
    dialer->open_stream(listener->info().id, {"/mirror"},
                        [equal, data = weir::test::noise(5000 * i, i)](const result<stream_ptr>& opened) {
                          if (!opened)
                            return equal(false);
                          (*opened)->write_message(data);
                          (*opened)->read_message(1 << 20, never, [equal, data, keep = *opened](const auto& answer) {
                            equal(answer && *answer == data);
                          });
                        });
  for (unsigned i = 0; i < count; ++i)
    EXPECT_TRUE(equal.take());
}

TEST_P(each_transport, frees_the_places_of_streams_that_have_ended) {
  dialer_options.limits.max_streams = listener_options.limits.max_streams = 32;
  start();
  must(listener->add_protocol(
      "/reset", [](const stream_ptr& in) { in->read_some(1, never, [in](const auto&) { in->reset(); }); }));
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(mirrors(*dialer, *listener, bytes(10, 1)));
    ASSERT_EQ(code_of(ask("/reset", bytes(1))), errc::unreachable);
  }
}

TEST_P(each_transport, authenticates_both_ends) {
  listener_options.admit = [stranger = identity_of(3).id()](const peer_id& peer) { return peer != stranger; };
  start();
  const auto stranger = start_host(3);
  EXPECT_EQ(code_of(dial(*dialer, {identity_of(9).id(), listener->info().addresses})), errc::unauthenticated);
  EXPECT_EQ(code_of(dial(*stranger, listener->info(), address_scope::public_only)), errc::forbidden);
  EXPECT_FALSE(dial(*stranger, listener->info()));
  ASSERT_EQ(listener->peers().size(), 1U);
  EXPECT_EQ(listener->peers().front().info.id, dialer->info().id);
}

TEST_P(each_transport, an_unread_stream_is_bounded_and_blocks_no_other) {
  start();
  const mailbox<bool> is_held;
  must(listener->add_protocol("/hold", [is_held, list = std::make_shared<std::vector<stream_ptr>>()](const auto& in) {
    list->push_back(in);
    is_held(true);
  }));
  for (int i = 0; i < 6; ++i) { // together they exceed the first window of a QUIC connection
    dialer->open_stream(listener->info().id, {"/hold"},
                        [](const auto& opened) { must(opened)->write(bytes(1 << 20)); });
    is_held.take();
  }
  EXPECT_TRUE(mirrors(*dialer, *listener, bytes(2 << 20, 1)));
  EXPECT_TRUE(mirrors(*dialer, *listener, bytes(1, 1)));
  EXPECT_LT(listener->status_of(dialer->info().id).value().buffered_bytes, 4U << 20);
}

TEST_P(each_transport, a_write_that_is_not_read_times_out) {
  dialer_options.limits.stall_timeout = milliseconds{200};
  start();
  must(listener->add_protocol(
      "/hold", [list = std::make_shared<std::vector<stream_ptr>>()](const auto& in) { list->push_back(in); }));
  EXPECT_EQ(code_of(ask("/hold", bytes(1 << 20))), errc::timeout);
}

TEST_P(each_transport, a_stream_over_the_memory_limit_is_reset_and_the_connection_continues) {
  listener_options.limits.max_peer_memory = 1 << 20;
  start();
  EXPECT_EQ(code_of(ask("/mirror", framed(bytes(2 << 20)))), errc::unreachable);
  EXPECT_TRUE(mirrors(*dialer, *listener, bytes(1000, 1)));
}

TEST_P(each_transport, the_peer_learns_of_a_disconnect_and_of_a_stop) {
  start();
  const auto dialer_gone = watch(*listener, peer_event::disconnected);
  dialer->disconnect(listener->info().id);
  EXPECT_EQ(dialer_gone.take(), dialer->info().id);
  must(dial(*dialer, listener->info()));
  const auto listener_gone = watch(*dialer, peer_event::disconnected);
  listener.reset();
  EXPECT_EQ(listener_gone.take(), identity_of(2).id());
}

TEST_P(each_transport, a_frozen_peer_is_dropped) {
  dialer_options.limits.keepalive_interval = milliseconds{200};
  dialer = start_host(1, dialer_options);
  listener = start_host(2, listener_options);
  const auto gone = watch(*dialer, peer_event::disconnected);
  while (!dial(*dialer, listener->info())) { // a busy machine may look frozen before identify ends
  }
  listener->event_loop().run([&] { EXPECT_EQ(gone.take(), listener->info().id); });
}

TEST_P(each_transport, inbound_connections_from_one_address_are_limited) {
  listener_options.limits.max_connections_per_ip = 1;
  start();
  EXPECT_EQ(code_of(dial(*start_host(3), listener->info())), errc::unreachable);
  EXPECT_TRUE(mirrors(*dialer, *listener, bytes(1, 1)));
}

TEST_P(each_transport, a_name_is_resolved_and_a_taken_port_is_reported) {
  dialer_options.names.addresses = [](const std::string&) { return std::vector<std::string>{"127.0.0.1"}; };
  dialer = start_host(1, dialer_options);
  listener = start_host(2, listener_options);
  const auto named = must(with_first_part(listener->info().addresses.front(), address_of("/dns4/peer.test")));
  EXPECT_TRUE(dial(*dialer, {listener->info().id, {named}}));
  EXPECT_EQ(code_of(host::start(identity_of(3), {listener->info().addresses})), errc::io);
}

INSTANTIATE_TEST_SUITE_P(libp2p, each_transport, testing::Values(tcp_loopback, quic_loopback, websocket_loopback));

TEST(libp2p_transport_address, the_shape_of_an_address_names_its_transport) {
  const auto relay = "/p2p/" + identity_of(1).id().text();
  const std::pair<std::string, transport_kind> cases[] = {
      {"/ip6/::1/tcp/1", transport_kind::tcp},
      {"/dns/h/udp/1/quic-v1", transport_kind::quic},
      {"/ip4/192.0.2.1/tcp/1/ws", transport_kind::websocket},
      {"/ip4/192.0.2.1/udp/1/quic-v1" + relay + "/p2p-circuit", transport_kind::circuit},
      {"/dnsaddr/h" + relay + "/p2p-circuit", transport_kind::circuit},
      {relay + "/p2p-circuit", transport_kind::circuit},
      {"/ip4/192.0.2.1/udp/1/quic", transport_kind::none},
      {"/ip4/192.0.2.1/tcp/1/quic-v1", transport_kind::none},
      {"/dns/h/tcp/443/tls/ws", transport_kind::none},
      {"/tcp/1/tcp/1", transport_kind::none},
      {"/ip4/192.0.2.1/tcp/1/p2p-circuit", transport_kind::none},
      {relay + "/p2p-circuit" + relay + "/p2p-circuit", transport_kind::none}};
  for (const auto& [text, kind] : cases) {
    EXPECT_EQ(transport_of(address_of(text)), kind) << text;
    EXPECT_EQ(is_dialable(address_of(text)), kind != transport_kind::none) << text;
  }
  EXPECT_EQ(code_of(host::start(identity_of(1), listening_on("/ip4/127.0.0.1/udp/0/quic"))), errc::unsupported);
}

TEST(libp2p_transport_address, a_secure_websocket_is_refused_without_a_lookup) {
  auto options = loopback_options();
  options.names.addresses = [](const std::string& name) {
    ADD_FAILURE() << name << " was looked up";
    return std::vector<std::string>{};
  };
  const peer_info secure{identity_of(2).id(),
                         {address_of("/dns4/peer.test/tcp/443/wss"), address_of("/ip4/127.0.0.1/tcp/1/tls/ws")}};
  const auto outcome = dial(*start_host(1, options), secure);
  ASSERT_EQ(code_of(outcome), errc::unreachable);
  EXPECT_EQ(outcome.error().message, "The peer has no address for TCP, QUIC v1 or WebSocket without TLS.");
}

} // namespace
} // namespace weir::libp2p::test
