#include "adapters/libp2p/transport/websocket_codec.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {
namespace {

/// The example of RFC 6455, with the fields as Firefox spells them.
constexpr std::string_view browser_upgrade =
    "GET /chat HTTP/1.1\r\nHost: server.example.com\r\nupgrade: WebSocket\r\nConnection: keep-alive, Upgrade\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nOrigin: http://example.com\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Extensions: permessage-deflate\r\n\r\n";

errc websocket_outcome(bytes_view in, std::string* answer = nullptr) {
  bytes wire, data;
  const auto outcome = websocket_codec{false}.receive(in, wire, data);
  if (answer)
    *answer = as_text(wire);
  return code_of(outcome);
}

TEST(libp2p_websocket, a_server_reads_a_browser_at_any_split) {
  // "He" and "llo" as fragments of one binary message, with a ping between them.
  const auto in = concat(as_bytes(browser_upgrade), from_hex("028237fa213d7f9f89810000000078808300000000"
                                                             "6c6c6f")
                                                        .value());
  for (std::size_t cut = 0; cut <= in.size(); ++cut) {
    websocket_codec server{false};
    bytes wire, data;
    must(server.send(as_bytes("early"), wire));
    EXPECT_TRUE(wire.empty());
    must(server.receive(bytes_view{in}.first(cut), wire, data));
    must(server.receive(bytes_view{in}.subspan(cut), wire, data));
    EXPECT_EQ(as_text(data), "Hello");
    EXPECT_EQ(as_text(wire), "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                             "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n\x8a\001x\x82\005early");
  }
}

TEST(libp2p_websocket, a_server_sends_no_message_before_the_client) {
  websocket_codec server{false};
  bytes wire, data;
  must(server.send(as_bytes("early"), wire));
  must(server.receive(as_bytes(browser_upgrade), wire, data));
  EXPECT_TRUE(as_text(wire).ends_with("\r\n\r\n"));
}

TEST(libp2p_websocket, invalid_and_oversized_input_is_refused) {
  std::string answer;
  EXPECT_EQ(websocket_outcome(as_bytes("GET / HTTP/1.1\r\nHost: h\r\n\r\n"), &answer), errc::protocol);
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 426 "));
  EXPECT_EQ(websocket_outcome(bytes(websocket_codec::max_head_size, 'a')), errc::none);
  EXPECT_EQ(websocket_outcome(bytes(websocket_codec::max_head_size + 1, 'a')), errc::protocol);
  const auto after_upgrade = [](const char* hex) {
    return websocket_outcome(concat(as_bytes(browser_upgrade), from_hex(hex).value()));
  };
  EXPECT_EQ(after_upgrade("82ff0000000000100000"), errc::none);
  EXPECT_EQ(after_upgrade("82ff0000000000100001"), errc::protocol) << "too large";
  EXPECT_EQ(after_upgrade("820161"), errc::protocol) << "not masked";
  EXPECT_EQ(after_upgrade("81810000000061"), errc::protocol) << "text";
  EXPECT_EQ(after_upgrade("888000000000"), errc::unreachable) << "closed";
}

TEST(libp2p_websocket, a_client_accepts_only_the_answer_to_its_own_key) {
  std::string answer;
  ASSERT_EQ(websocket_outcome(as_bytes(browser_upgrade), &answer), errc::none);
  websocket_codec client{true};
  bytes request, wire, data;
  must(client.request("192.0.2.1:80", request));
  EXPECT_EQ(code_of(client.receive(as_bytes(answer), wire, data)), errc::protocol);
}

} // namespace
} // namespace weir::libp2p::test
