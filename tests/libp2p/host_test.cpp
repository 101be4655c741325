#include "adapters/libp2p/core/spare_buffers.hpp"
#include "adapters/libp2p/host/peering.hpp"
#include "storage/support/file.hpp"
#include "tests/libp2p/support.hpp"
#include "tests/support/noise.hpp"

#include <map>

namespace weir::libp2p::test {
namespace {

void serve_echo(host& server) {
  must(server.add_protocol("/echo", [](const stream_ptr& client) {
    client->read_message(8 << 20, never, [client](const auto& message) {
      if (message && *message)
        client->write_message(**message);
    });
  }));
}

status ping(host& from, const host& to) {
  auto outcome = await<std::chrono::microseconds>([&](auto done) { from.ping(to.info().id, done); });
  return outcome ? status{} : outcome.error();
}

/// A plain TCP connection to a host under test.
class raw_client {
public:
  explicit raw_client(const host& server) : socket_{::socket(AF_INET, SOCK_STREAM, 0)} {
    auto name = to_socket_address(server.info().addresses.front()).value();
    EXPECT_EQ(::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name), 0);
  }
  void send(std::string_view data) { ::send(socket_.get(), data.data(), data.size(), MSG_NOSIGNAL); }
  /// Returns false once the host has closed the connection.
  bool receive() {
    std::array<char, 4096> data{};
    return ::recv(socket_.get(), data.data(), data.size(), 0) > 0;
  }
  void wait_for_close() {
    while (receive()) {
    }
  }

private:
  file_descriptor socket_;
};

class secured_hosts : public testing::TestWithParam<security_protocol> {};

TEST_P(secured_hosts, identify_ping_and_carry_large_messages) {
  auto options = loopback_options();
  options.security = {GetParam()};
  options.agent = "listener";
  auto dialer = start_host(1), listener = start_host(2, options);
  serve_echo(*listener);
  must(dial(*dialer, must(peer_info::parse(listener->info().texts().front()))));

  auto seen = dialer->status_of(listener->info().id).value();
  EXPECT_EQ(seen.security, GetParam() == security_protocol::tls ? "/tls/1.0.0" : "/noise");
  EXPECT_EQ(seen.agent, "listener");
  EXPECT_EQ(seen.info.texts(), listener->info().texts());
  EXPECT_EQ(std::ranges::count(seen.protocols, "/echo"), 1);
  EXPECT_TRUE(ping(*dialer, *listener));
  EXPECT_TRUE(ping(*listener, *dialer));

  auto data = weir::test::noise(5 << 20, 1);
  EXPECT_TRUE(must(round_trip(*dialer, seen.info.id, "/echo", framed(data))) == data);
  EXPECT_EQ(code_of(round_trip(*dialer, seen.info.id, "/echo", framed(bytes(11)), 10)), errc::too_large);
  EXPECT_EQ(code_of(round_trip(*dialer, seen.info.id, "/other", {})), errc::unsupported);
}

TEST_P(secured_hosts, a_reused_buffer_shows_no_byte_of_an_earlier_message) {
  auto options = loopback_options();
  options.security = {GetParam()};
  auto dialer = start_host(1), listener = start_host(2, options);
  serve_echo(*listener);
  must(dial(*dialer, listener->info()));
  const auto data = weir::test::noise(300'000, 1);
  for (const std::size_t old_size : {0, 100'001, 300'000, 310'000}) {
    for (int i = 0; i < 2; ++i) { // for both hosts
      bytes used(310'000, 0xee);
      used.resize(old_size);
      spare_buffers::shared().put(std::move(used));
    }
    EXPECT_TRUE(must(round_trip(*dialer, listener->info().id, "/echo", framed(data))) == data) << old_size;
  }
}

TEST(libp2p_spare_buffers, keeps_a_limited_amount_and_gives_only_a_close_fit) {
  constexpr std::size_t size = spare_buffers::max_total_size / 2;
  spare_buffers spare;
  for (std::uint8_t i = 0; i < 3; ++i)
    spare.put(bytes(size, i));
  EXPECT_TRUE(spare.take(size + 1).empty());
  EXPECT_TRUE(spare.take(size / 2).empty());
  EXPECT_EQ(spare.take(size - 1).at(0), 2);
  EXPECT_EQ(spare.take(size).at(0), 1);
  EXPECT_TRUE(spare.take(size).empty());
}

INSTANTIATE_TEST_SUITE_P(libp2p, secured_hosts, testing::Values(security_protocol::tls, security_protocol::noise));

TEST(libp2p_host, a_handler_sees_the_authenticated_peer_and_new_protocols_are_pushed) {
  auto a = start_host(1), b = start_host(2);
  must(dial(*a, b->info()));
  auto updates = watch(*a, peer_event::identified);
  must(b->add_protocol("/caller", [](const stream_ptr& in) { in->write_message(to_bytes(in->peer().data())); }));
  EXPECT_EQ(code_of(b->add_protocol("/caller", {})), errc::already_exists);
  updates.take();
  EXPECT_EQ(std::ranges::count(a->status_of(b->info().id).value().protocols, "/caller"), 1);
  EXPECT_EQ(must(round_trip(*a, b->info().id, "/caller", {})), to_bytes(a->info().id.data()));
}

TEST(libp2p_host, dial_failures_name_their_cause) {
  auto options = loopback_options();
  options.admit = [stranger = identity_of(1).id()](const peer_id& peer) { return peer != stranger; };
  auto a = start_host(1), b = start_host(2), guarded = start_host(3, options);
  EXPECT_EQ(code_of(dial(*a, {identity_of(9).id(), b->info().addresses})), errc::unauthenticated);
  EXPECT_EQ(code_of(dial(*a, {b->info().id, {}})), errc::unreachable);
  EXPECT_EQ(code_of(dial(*a, a->info())), errc::invalid_argument);
  EXPECT_EQ(code_of(dial(*a, b->info(), address_scope::public_only)), errc::forbidden);
  EXPECT_EQ(code_of(dial(*guarded, a->info())), errc::forbidden);
  EXPECT_FALSE(dial(*a, guarded->info()));
  EXPECT_TRUE(guarded->peers().empty());
  EXPECT_TRUE(dial(*b, guarded->info()));
  EXPECT_TRUE(dial(*a, {b->info().id, {guarded->info().addresses.front(), b->info().addresses.front()}}));
  EXPECT_EQ(code_of(host::start(identity_of(4), {b->info().addresses})), errc::io);
}

TEST(libp2p_host, two_hosts_may_dial_each_other_at_once) {
  auto a = start_host(1), b = start_host(2);
  mailbox<status> outcomes;
  a->connect(b->info(), address_scope::any, outcomes);
  b->connect(a->info(), address_scope::any, outcomes);
  EXPECT_TRUE(outcomes.take());
  EXPECT_TRUE(outcomes.take());
  EXPECT_TRUE(ping(*a, *b));
}

TEST(libp2p_host, dns_and_dnsaddr_are_resolved_before_the_scope_is_checked) {
  auto target = start_host(2), other = start_host(3);
  auto id = target->info().id;
  auto port = target->info().addresses.front().parts().back().value;
  std::map<std::string, std::vector<std::string>> records{
      {"_dnsaddr.top.test", {"unrelated", "dnsaddr=" + other->info().texts().front(), "dnsaddr=/dnsaddr/inner.test"}},
      {"_dnsaddr.inner.test", {"dnsaddr=/dns4/host.test/tcp/" + port + "/p2p/" + id.text()}},
      {"_dnsaddr.cycle.test", {"dnsaddr=/dnsaddr/cycle.test", "dnsaddr=/dnsaddr/cycle.test"}},
      {"host.test", {"::1", "127.0.0.1"}}};
  auto options = loopback_options();
  options.names.addresses = options.names.txt_records = [records](const std::string& name) { return records.at(name); };
  peer_info named{id, {address_of("/dnsaddr/top.test")}};
  EXPECT_EQ(must(resolve_addresses(options.names, named)), target->info().addresses);

  auto dialer = start_host(1, options);
  EXPECT_EQ(code_of(dial(*dialer, {id, {address_of("/dnsaddr/cycle.test")}})), errc::unreachable);
  EXPECT_EQ(code_of(dial(*dialer, named, address_scope::public_only)), errc::forbidden);
  EXPECT_TRUE(dial(*dialer, named));
  EXPECT_EQ(must(system_name_service().addresses("127.0.0.1")), std::vector<std::string>{"127.0.0.1"});
}

TEST(libp2p_host, txt_records_are_joined_from_their_strings) {
  auto response = from_hex("00018180000100010000000001610000100001c00c00100001000000050006026162026364").value();
  EXPECT_EQ(must(parse_txt_response(response)), std::vector<std::string>{"abcd"});
  response[response.size() - 3] = 3;
  EXPECT_EQ(code_of(parse_txt_response(response)), errc::malformed);
}

TEST(libp2p_host, garbage_and_excess_handshakes_are_dropped_while_peers_are_served) {
  auto options = loopback_options();
  options.limits.max_handshakes = 1;
  auto server = start_host(1, options), peer = start_host(2);
  must(dial(*peer, server->info()));
  for (const char* garbage : {"\xff\xff\xff", "\023/multistream/1.0.0\n\013/tls/1.0.0\nnot a TLS record",
                              "\023/multistream/1.0.0\n\007/noise\n"}) {
    raw_client client{*server};
    client.send(garbage);
    client.send(std::string_view{"\0\1x", 3});
    client.wait_for_close();
  }
  raw_client first{*server};
  EXPECT_TRUE(first.receive());
  EXPECT_FALSE(raw_client{*server}.receive());
  EXPECT_TRUE(ping(*peer, *server));
}

TEST(libp2p_host, a_silent_client_is_dropped_after_the_handshake_timeout) {
  auto options = loopback_options();
  options.limits.handshake_timeout = milliseconds{20};
  auto server = start_host(1, options);
  raw_client client{*server};
  client.wait_for_close();
  EXPECT_TRUE(server->peers().empty());
}

TEST(libp2p_host, a_stream_that_is_not_read_times_out) {
  auto options = loopback_options();
  options.limits.stall_timeout = milliseconds{200};
  auto writer = start_host(1, options), reader = start_host(2);
  must(reader->add_protocol(
      "/hold", [list = std::make_shared<std::vector<stream_ptr>>()](const stream_ptr& in) { list->push_back(in); }));
  must(dial(*writer, reader->info()));
  EXPECT_EQ(code_of(round_trip(*writer, reader->info().id, "/hold", bytes(1 << 20))), errc::timeout);
  EXPECT_LT(reader->status_of(writer->info().id).value().buffered_bytes, 300U << 10);
}

TEST(libp2p_host, a_frozen_peer_is_dropped_by_the_keepalive) {
  auto options = loopback_options();
  options.limits.keepalive_interval = milliseconds{50};
  auto watcher = start_host(1, options), frozen = start_host(2);
  auto gone = watch(*watcher, peer_event::disconnected);
  std::ignore = dial(*watcher, frozen->info()); // a busy machine may look frozen before identify ends
  frozen->event_loop().run([&] { EXPECT_EQ(gone.take(), frozen->info().id); });
}

TEST(libp2p_host, at_the_connection_limit_only_an_idle_unprotected_peer_is_replaced) {
  auto options = loopback_options();
  options.limits.max_connections = 1;
  auto strict = start_host(1, options);
  options.limits.idle_after = milliseconds{0};
  auto evicting = start_host(2, options), a = start_host(3), b = start_host(4);
  must(dial(*strict, a->info()));
  EXPECT_EQ(code_of(dial(*strict, b->info())), errc::overloaded);

  must(dial(*evicting, a->info()));
  evicting->protect(a->info().id);
  EXPECT_EQ(code_of(dial(*evicting, b->info())), errc::overloaded);
  evicting->unprotect(a->info().id);
  must(dial(*evicting, b->info()));
  EXPECT_FALSE(evicting->status_of(a->info().id));
}

TEST(libp2p_host, pending_operations_end_when_the_host_stops) {
  auto a = start_host(1), frozen = start_host(2), silent = start_host(3);
  must(dial(*a, silent->info()));
  mailbox<status> dialed;
  mailbox<errc> opened;
  frozen->event_loop().run([&] {
    silent->event_loop().run([&] {
      a->connect(frozen->info(), address_scope::any, dialed);
      a->open_stream(silent->info().id, {"/echo"}, [opened](const auto& outcome) { opened(code_of(outcome)); });
      a.reset();
    });
  });
  EXPECT_EQ(code_of(dialed.take()), errc::shutting_down);
  EXPECT_EQ(opened.take(), errc::shutting_down);
}

TEST(libp2p_peering, redials_after_refusals_and_after_a_disconnect) {
  auto options = loopback_options();
  options.admit = [refusals = 3](const peer_id&) mutable { return refusals-- <= 0; };
  auto own = start_host(1), peer = start_host(2, options);
  auto connected = watch(*own, peer_event::identified);
  peering kept{*own, {milliseconds{2}, milliseconds{20}}};
  kept.add(peer->info());
  EXPECT_EQ(connected.take(), peer->info().id);
  EXPECT_TRUE(kept.list().at(0).connected);
  peer->disconnect(own->info().id);
  EXPECT_EQ(connected.take(), peer->info().id);

  kept.set_running(false);
  own->disconnect(peer->info().id);
  EXPECT_FALSE(kept.list().at(0).connected);
  kept.set_running(true);
  EXPECT_EQ(connected.take(), peer->info().id);
  EXPECT_TRUE(kept.remove(peer->info().id));
  EXPECT_TRUE(kept.list().empty());
}

} // namespace
} // namespace weir::libp2p::test
