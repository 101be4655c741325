#include "adapters/libp2p/core/protobuf.hpp"
#include "adapters/libp2p/transport/multistream.hpp"
#include "adapters/libp2p/transport/noise.hpp"
#include "adapters/libp2p/transport/tls.hpp"
#include "adapters/libp2p/transport/tls_certificate.hpp"
#include "adapters/libp2p/transport/yamux.hpp"
#include "tests/libp2p/support.hpp"
#include "tests/support/noise.hpp"

namespace weir::libp2p::test {
namespace {

TEST(multistream, a_lazy_dialer_keeps_its_payload_at_any_split) {
  auto wire = to_bytes(as_bytes("\023/multistream/1.0.0\n\003/a\n\003/b\npayload"));
  for (std::size_t cut = 0; cut <= wire.size(); ++cut) {
    auto listener = negotiation::listener([](const std::string& name) { return name == "/b"; });
    bytes reply, rest;
    for (auto part : {bytes_view{wire}.first(cut), bytes_view{wire}.subspan(cut)}) {
      must(listener.feed(part, reply));
      append(rest, part);
    }
    EXPECT_EQ(listener.selected(), "/b");
    EXPECT_EQ(as_text(reply), "\003na\n\003/b\n");
    EXPECT_EQ(as_text(rest), "payload");
  }
}

TEST(multistream, garbage_and_endless_proposals_are_refused) {
  auto outcome = [](const std::string& text) {
    auto in = as_bytes(text);
    bytes reply;
    return code_of(negotiation::listener([](const std::string&) { return false; }).feed(in, reply));
  };
  EXPECT_EQ(outcome("\005/x/1\n"), errc::protocol);
  EXPECT_EQ(outcome("\xff\x7f"), errc::protocol);
  std::string many = "\023/multistream/1.0.0\n";
  for (std::size_t i = 0; i <= negotiation::max_proposals; ++i)
    many += "\003/a\n";
  EXPECT_EQ(outcome(many), errc::unsupported);
}

class secure_channels : public testing::TestWithParam<security_protocol> {
protected:
  static std::unique_ptr<secure_channel> make(std::uint8_t seed, bool dialer, const peer_id& expected) {
    if (GetParam() == security_protocol::noise)
      return make_noise_channel(identity_of(seed), dialer, expected);
    return must(tls_context::create(identity_of(seed))).make_channel(dialer, expected);
  }
  /// Delivers the pending bytes in small pieces until both ends are silent.
  status pump() {
    while (!to_listener.empty() || !to_dialer.empty()) {
      for (auto [end, in, out] :
           {std::tuple{listener.get(), &to_listener, &to_dialer}, {dialer.get(), &to_dialer, &to_listener}}) {
        auto wire = std::exchange(*in, {});
        for (std::size_t at = 0; at < wire.size(); at += 777)
          WEIR_CHECK(end->receive(bytes_view{wire}.subspan(at, std::min<std::size_t>(777, wire.size() - at)), *out,
                                  [this](bytes_view plaintext) {
                                    append(received, plaintext);
                                    return status{};
                                  }));
      }
    }
    return {};
  }
  status handshake(std::uint8_t expected) {
    dialer = make(1, true, identity_of(expected).id());
    listener = make(2, false, {});
    WEIR_CHECK(listener->start(to_dialer));
    WEIR_CHECK(dialer->start(to_listener));
    return pump();
  }

  std::unique_ptr<secure_channel> dialer, listener;
  bytes to_listener, to_dialer, received;
};

TEST_P(secure_channels, authenticate_both_ends_and_detect_tampering) {
  must(handshake(2));
  EXPECT_EQ(listener->remote(), identity_of(1).id());
  EXPECT_TRUE(dialer->muxer_selected() && listener->muxer_selected());
  auto data = weir::test::noise(200'000, 1);
  must(dialer->send(data, to_listener));
  must(pump());
  EXPECT_TRUE(received == data);

  received.clear();
  must(listener->send(as_bytes("secret"), to_dialer));
  to_dialer.back() ^= 1;
  EXPECT_EQ(code_of(pump()), errc::protocol);
  EXPECT_TRUE(received.empty());
}

TEST_P(secure_channels, refuse_another_peer_than_the_dialed_one) {
  EXPECT_EQ(code_of(handshake(3)), errc::unauthenticated);
  EXPECT_FALSE(dialer->established() || listener->established());
}

INSTANTIATE_TEST_SUITE_P(libp2p, secure_channels, testing::Values(security_protocol::tls, security_protocol::noise));

TEST(identity_proofs, do_not_transfer_to_another_key) {
  auto victim = identity_of(1);
  bytes payload, static_key(32, 7);
  pb::put_bytes(payload, 1, victim.key().encoded());
  pb::put_bytes(payload, 2, victim.sign(concat(as_bytes("noise-libp2p-static-key:"), static_key)));
  EXPECT_EQ(must(verify_noise_payload(payload, static_key)).peer, victim.id());
  EXPECT_EQ(code_of(verify_noise_payload(payload, bytes(32, 8))), errc::signature);

  pkey_ptr key{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")},
      other{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")};
  auto certificate = must(make_certificate(victim, *key));
  EXPECT_EQ(must(verify_certificate(*certificate)), victim.id());
  X509_set_pubkey(certificate.get(), other.get());
  X509_sign(certificate.get(), other.get(), EVP_sha256());
  EXPECT_EQ(code_of(verify_certificate(*certificate)), errc::signature);
  ASN1_TIME_set_string(X509_getm_notAfter(certificate.get()), "20000101000000Z");
  X509_sign(certificate.get(), other.get(), EVP_sha256());
  EXPECT_EQ(code_of(verify_certificate(*certificate)), errc::unauthenticated);
}

/// A listening session that the test feeds with raw frames.
class yamux_session : public testing::Test {
protected:
  using frame_type = yamux::frame_type;

  yamux_session() {
    loop.start();
    loop.run([this] {
      session.emplace(loop,
                      yamux::session_options{{},
                                             false,
                                             4,
                                             never,
                                             budget,
                                             [this](const auto& opened) { streams.push_back(opened->make_handle()); },
                                             [] {}});
    });
  }
  ~yamux_session() override {
    loop.run([this] {
      streams.clear();
      session.reset();
    });
    loop.stop();
  }

  static bytes frame(frame_type type, unsigned flags, std::uint32_t id, std::size_t length) {
    bytes out;
    yamux::put_header(out, type, flags, id, length);
    out.resize(out.size() + (type == frame_type::data ? length : 0), 'x');
    return out;
  }
  status feed(const bytes& wire) {
    status outcome;
    loop.run([&] { outcome = session->receive(wire); });
    return outcome;
  }
  bytes output() {
    bytes out;
    loop.run([&] { session->produce(out, SIZE_MAX); });
    return out;
  }
  result<std::optional<bytes>> read(std::size_t index, milliseconds timeout = never) {
    return await<std::optional<bytes>>(
        [&](auto done) { loop.run([&] { streams.at(index)->read_some(SIZE_MAX, timeout, done); }); });
  }

  loop::uv_loop loop{"yamux"};
  std::shared_ptr<memory_budget> budget = std::make_shared<memory_budget>(600 << 10);
  std::optional<yamux::session> session;
  std::vector<stream_ptr> streams;
};

TEST_F(yamux_session, answers_pings_and_ignores_unknown_streams) {
  must(feed(frame(frame_type::data, 0, 9, 100)));
  must(feed(frame(frame_type::window_update, yamux::fin, 9, 1)));
  must(feed(frame(frame_type::ping, yamux::syn, 0, 42)));
  EXPECT_EQ(output(), frame(frame_type::ping, yamux::ack, 0, 42));
}

TEST_F(yamux_session, a_response_without_a_request_ends_only_after_a_round_trip) {
  for (std::uint32_t id : {1U, 3U})
    must(feed(frame(frame_type::window_update, yamux::syn, id, 0)));
  output();
  loop.run([this] {
    for (const auto& opened : streams)
      dynamic_cast<yamux::muxed_stream&>(*opened).set_protocol("/test");
  });
  auto respond = [this](std::size_t index) {
    loop.run([&] {
      streams.at(index)->write(bytes(5, 'x'));
      streams.at(index)->close_write();
    });
    return output();
  };
  EXPECT_EQ(respond(0), concat(frame(frame_type::data, 0, 1, 5), frame(frame_type::ping, yamux::syn, 0, 1)));
  must(feed(frame(frame_type::ping, yamux::ack, 0, 1)));
  EXPECT_EQ(output(), frame(frame_type::window_update, yamux::fin, 1, 0));
  must(feed(frame(frame_type::data, 0, 3, 1)));
  EXPECT_EQ(respond(1), frame(frame_type::data, yamux::fin, 3, 5));
}

TEST_F(yamux_session, a_writer_stops_at_the_window) {
  must(feed(frame(frame_type::window_update, yamux::syn, 1, 0)));
  output();
  loop.run([this] { streams[0]->write(bytes(yamux::initial_window + 10, 'x')); });
  EXPECT_EQ(output().size(), yamux::initial_window + 5 * yamux::header_size);
  EXPECT_TRUE(output().empty());
  must(feed(frame(frame_type::window_update, 0, 1, 4)));
  EXPECT_EQ(output(), frame(frame_type::data, 0, 1, 4));
}

TEST_F(yamux_session, credit_returns_only_for_consumed_data) {
  must(feed(frame(frame_type::data, yamux::syn, 1, yamux::initial_window / 2)));
  EXPECT_EQ(output(), frame(frame_type::window_update, yamux::ack, 1, 0));
  EXPECT_EQ(must(read(0)).value().size(), yamux::initial_window / 2);
  EXPECT_EQ(output(), frame(frame_type::window_update, 0, 1, yamux::initial_window / 2));
  must(feed(frame(frame_type::data, 0, 1, yamux::initial_window)));
  EXPECT_EQ(code_of(feed(frame(frame_type::data, 0, 1, 1))), errc::protocol);
}

TEST_F(yamux_session, input_that_ended_with_fin_survives_a_reset) {
  must(feed(frame(frame_type::data, yamux::syn, 1, 3)));
  must(feed(frame(frame_type::window_update, yamux::fin, 1, 0)));
  must(feed(frame(frame_type::window_update, yamux::rst, 1, 0)));
  EXPECT_EQ(must(read(0)), bytes(3, 'x'));
  EXPECT_EQ(must(read(0)), std::nullopt);
}

TEST_F(yamux_session, streams_over_the_limits_are_reset_and_others_continue) {
  for (std::uint32_t id : {1, 3, 5})
    must(feed(frame(frame_type::data, yamux::syn, id, yamux::initial_window)));
  EXPECT_EQ(code_of(read(2)), errc::overloaded);
  for (std::uint32_t id : {7, 9})
    must(feed(frame(frame_type::window_update, yamux::syn, id, 0)));
  output();
  must(feed(frame(frame_type::window_update, yamux::syn, 11, 0)));
  EXPECT_EQ(output(), frame(frame_type::window_update, yamux::rst, 11, 0));
  EXPECT_EQ(must(read(0)).value().size(), yamux::initial_window);
  EXPECT_EQ(code_of(read(3, milliseconds{1})), errc::timeout);
  loop.run([this] {
    streams.clear();
    session.reset();
  });
  loop.run([this] { EXPECT_EQ(budget->used(), 0U); });
}

TEST_F(yamux_session, a_ping_flood_that_is_not_read_ends_the_session) {
  bytes flood;
  while (flood.size() <= yamux::max_control_bytes)
    yamux::put_header(flood, frame_type::ping, yamux::syn, 0, 0);
  EXPECT_EQ(code_of(feed(flood)), errc::protocol);
}

TEST_F(yamux_session, a_stream_id_of_the_wrong_side_ends_the_session) {
  EXPECT_EQ(code_of(feed(frame(frame_type::window_update, yamux::syn, 2, 0))), errc::protocol);
}

} // namespace
} // namespace weir::libp2p::test
