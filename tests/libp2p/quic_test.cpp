// What only QUIC has to get right: loss, stray packets, restarts and the sharing of its socket.
#include "tests/libp2p/transport_support.hpp"
#include "tests/support/noise.hpp"

#include <atomic>
#include <thread>

namespace weir::libp2p::test {
namespace {

/// Forwards datagrams between one client and a server, except those that `drops` selects by their number.
class lossy_udp_link {
public:
  lossy_udp_link(multiaddr server, std::function<bool(std::size_t)> drops)
      : thread_{[this, server = std::move(server), drops = std::move(drops)] {
          multiaddr client;
          for (std::size_t number = 0;; ++number) {
            const auto [from, datagram] = socket_.receive();
            if (is_stopping_)
              return;
            client = from == server ? client : from;
            if (!drops(number))
              socket_.send(from == server ? client : server, datagram);
          }
        }} {}
  ~lossy_udp_link() { // NOLINT(bugprone-exception-escape): an exception fails the test
    is_stopping_ = true;
    socket_.send(address(), bytes(1));
    thread_.join();
  }
  multiaddr address() const { return socket_.address(); }

private:
  plain_udp socket_;
  std::atomic<bool> is_stopping_{false};
  std::thread thread_;
};

/// A packet with a long header and connection ids of 8 bytes.
bytes long_quic_packet(const std::string& version, std::size_t size) {
  auto packet = from_hex("c0" + version + "08" + std::string(16, '1') + "08" + std::string(16, '2') + "004400").value();
  packet.resize(size);
  return packet;
}

TEST(libp2p_quic, a_transfer_survives_the_loss_of_every_seventh_datagram) {
  const auto dialer = start_host(1), listener = start_host(2, listening_on(quic_loopback));
  serve_mirror(*listener);
  const lossy_udp_link link{listener->info().addresses.front(), [](std::size_t number) { return number % 7 == 3; }};
  must(dial(*dialer, {listener->info().id, {link.address()}}));
  EXPECT_EQ(dialer->status_of(listener->info().id).value().security, "/quic-v1");
  EXPECT_TRUE(mirrors(*dialer, *listener, weir::test::noise(600'000, 1)));
}

TEST(libp2p_quic, a_restarted_host_resets_the_connections_of_its_previous_run) {
  const auto dialer = start_host(1);
  auto listener = start_host(2, listening_on(quic_loopback));
  const auto known = listener->info();
  std::atomic<bool> is_cut{false};
  const lossy_udp_link link{known.addresses.front(), [&](std::size_t) { return is_cut.load(); }};
  must(dial(*dialer, {known.id, {link.address()}}));
  const auto gone = watch(*dialer, peer_event::disconnected);
  is_cut = true; // The dialer does not hear of the stop.
  listener.reset();
  listener = start_host(2, listening_on(known.addresses.front().text()));
  ASSERT_TRUE(dialer->status_of(known.id));
  is_cut = false;
  dialer->ping(known.id, [](const auto&) {});
  EXPECT_EQ(gone.take(), known.id);
}

TEST(libp2p_quic, a_closed_port_fails_without_a_timeout) {
  const auto closed = plain_udp{}.address();
  EXPECT_EQ(code_of(dial(*start_host(1), {identity_of(2).id(), {closed}})), errc::unreachable);
}

TEST(libp2p_quic, a_silent_address_times_out_and_does_not_hold_up_another) {
  const plain_udp silent;
  auto impatient = loopback_options();
  impatient.limits.connect_timeout = milliseconds{20};
  const auto dialer = start_host(1, impatient), listener = start_host(2);
  const peer_info mute{listener->info().id, {silent.address()}};
  EXPECT_EQ(code_of(await<void>([&](auto done) { dialer->dial(mute, {.background = true}, done); })), errc::timeout);
  EXPECT_TRUE(dial(*dialer, {mute.id, {silent.address(), listener->info().addresses.front()}}));
}

TEST(libp2p_quic, a_host_that_listens_on_tcp_does_not_need_the_udp_port_of_that_number) {
  const auto tcp_only = start_host(1), listener = start_host(2, listening_on(quic_loopback));
  const auto port = tcp_only->info().addresses.front().parts().back().value;
  // Either this takes the port, or another program has it.
  const auto rival = host::start(identity_of(3), listening_on("/ip4/127.0.0.1/udp/" + port + "/quic-v1"));
  EXPECT_TRUE(dial(*tcp_only, listener->info()));
  EXPECT_NE(listener->status_of(tcp_only->info().id).value().remote.parts()[1].value, port);
  EXPECT_EQ(tcp_only->info().addresses.size(), 1U);
}

TEST(libp2p_quic, a_listener_dials_from_its_own_port_and_a_dialer_accepts_nothing) {
  const auto first = start_host(1, listening_on(quic_loopback)), second = start_host(2, listening_on(quic_loopback));
  must(dial(*first, second->info()));
  EXPECT_EQ(second->status_of(first->info().id).value().remote, first->info().addresses.front());

  const auto dial_only = start_host(3);
  must(dial(*dial_only, second->info()));
  const auto its_socket = second->status_of(dial_only->info().id).value().remote;
  const plain_udp client;
  client.send(its_socket, long_quic_packet("00000001", 1200));
  client.send(its_socket, bytes(30, 0x40));
  EXPECT_EQ(client.receive().second.size(), 29U) << "the first answer is the stateless reset, not a Retry";
}

TEST(libp2p_quic, stray_packets_get_short_answers_and_take_no_place) {
  auto options = listening_on(quic_loopback);
  options.limits.max_handshakes = 1;
  const auto listener = start_host(1, options);
  const auto address = listener->info().addresses.front();
  const plain_udp client;
  for (const auto& ignored : {bytes{}, bytes(1, 0xff), bytes(21, 0x40), long_quic_packet("00000001", 1199),
                              long_quic_packet("0a0a0a0a", 1199), long_quic_packet("00000000", 1200)})
    client.send(address, ignored);
  client.send(address, long_quic_packet("0a0a0a0a", 1200));
  EXPECT_EQ(to_hex(bytes_view{client.receive().second}.subspan(1)),
            "0000000008" + std::string(16, '2') + "08" + std::string(16, '1') + "00000001");
  for (int i = 0; i < 3; ++i) {
    client.send(address, long_quic_packet("00000001", 1200));
    const auto retry = client.receive().second;
    EXPECT_EQ(retry.at(0) & 0xf0, 0xf0);
    EXPECT_LT(retry.size(), 200U);
  }
  client.send(address, bytes(1200, 0x40));
  EXPECT_EQ(client.receive().second.size(), 41U);
  EXPECT_TRUE(dial(*start_host(2), listener->info()));
}

TEST(libp2p_quic, a_socket_on_all_interfaces_answers_from_the_address_that_was_dialed) {
  loop::uv_loop loop{"udp"};
  loop.start();
  std::unique_ptr<quic::udp_socket> socket;
  loop.run([&] {
    const auto echo = [](quic::udp_socket& self, const quic::udp_path& path, bytes_view in) { self.send(path, in, 2); };
    socket = must(quic::udp_socket::bind(loop, endpoint_of(address_of("/ip4/0.0.0.0/udp/0/quic-v1")).value(),
                                         {echo, [](bytes_view) {}}));
  });
  const auto bound = must(address_at(socket->bound(), transport_kind::quic));
  const auto second_address = must(with_first_part(bound, address_of("/ip4/127.0.0.2")));
  const plain_udp client;
  client.send(second_address, bytes{1, 2, 3});
  EXPECT_EQ(client.receive(), std::pair(second_address, bytes{1, 2}));
  EXPECT_EQ(client.receive(), std::pair(second_address, bytes{3}));
  loop.run([&] { socket.reset(); });
}

} // namespace
} // namespace weir::libp2p::test
