#include "adapters/libp2p/transport/websocket_codec.hpp"

#include "adapters/http/ws_frames.hpp"
#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/core/keys.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <array>

namespace weir::libp2p {

namespace {

constexpr std::size_t max_websocket_frame = 64 << 10; ///< that Weir sends
constexpr std::string_view websocket_upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\n";

/// The value of the first field with this name, which is in lower case. `head` ends with an empty line.
std::string_view head_field(std::string_view head, std::string_view name) {
  for (const auto line : split_views(head, '\n'))
    if (const auto colon = line.find(':');
        colon != std::string_view::npos && line.ends_with('\r') && ascii_lower(line.substr(0, colon)) == name)
      return trim_spaces(line.substr(colon + 1, line.size() - colon - 2));
  return {};
}

bool asks_for_websocket(std::string_view head) {
  return ascii_lower(head_field(head, "upgrade")) == "websocket"
         && ascii_lower(head_field(head, "connection")).find("upgrade") != std::string::npos;
}

error invalid_websocket(const char* what) {
  return fail(errc::protocol, std::string{"The peer broke the WebSocket protocol: "} + what + ".");
}

} // namespace

websocket_codec::websocket_codec(bool is_client) : is_client_{is_client} {
  http::ws_frame_events events;
  events.message = [this](http::ws_opcode kind, const std::string& message) {
    if (kind != http::ws_opcode::binary)
      outcome_ = invalid_websocket("it sent a text message");
    else if (outcome_)
      append(received_, as_bytes(message));
  };
  events.ping = [this](std::string payload) { ping_ = std::move(payload); };
  events.pong = [](const std::string&) {};
  events.close = [this](std::uint16_t, const std::string&) {
    outcome_ = fail(errc::unreachable, "The peer closed the connection.");
  };
  parser_ = std::make_unique<http::ws_parser>(is_client ? http::ws_role::client : http::ws_role::server,
                                              max_message_size, std::move(events));
}

websocket_codec::~websocket_codec() = default;

status websocket_codec::request(const std::string& authority, bytes& wire) {
  std::array<std::uint8_t, 16> nonce{};
  WEIR_CHECK(random_bytes(nonce));
  key_ = base64_encode(nonce);
  append(wire, as_bytes("GET / HTTP/1.1\r\nHost: " + authority + "\r\n" + std::string{websocket_upgrade}
                        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: " + key_ + "\r\n\r\n"));
  return {};
}

/// Any origin is accepted: a peer is authenticated by its key, and gets nothing that a TCP peer would not.
status websocket_codec::on_request(bytes& wire) const {
  const auto key = head_field(head_, "sec-websocket-key");
  if (!head_.starts_with("GET ") || !asks_for_websocket(head_) || key.size() != 24
      || head_field(head_, "sec-websocket-version") != "13") {
    append(wire, as_bytes("HTTP/1.1 426 Upgrade Required\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                          "Connection: Upgrade, close\r\nContent-Length: 0\r\n\r\n"));
    return invalid_websocket("its request is not an upgrade");
  }
  append(wire, as_bytes("HTTP/1.1 101 Switching Protocols\r\n" + std::string{websocket_upgrade}
                        + "Sec-WebSocket-Accept: " + http::ws_accept(key) + "\r\n\r\n"));
  return {};
}

status websocket_codec::on_response() const {
  if (!head_.starts_with("HTTP/1.1 101") || !asks_for_websocket(head_)
      || head_field(head_, "sec-websocket-accept") != http::ws_accept(key_)
      || !head_field(head_, "sec-websocket-extensions").empty())
    return invalid_websocket("it did not accept the upgrade");
  return {};
}

status websocket_codec::receive(bytes_view in, bytes& wire, bytes& data) {
  while (!is_open_ && !in.empty()) {
    if (head_.size() == max_head_size)
      return invalid_websocket("its HTTP header is too long");
    head_.push_back(static_cast<char>(in.front()));
    in = in.subspan(1);
    if (head_.ends_with("\r\n\r\n")) {
      WEIR_CHECK(is_client_ ? on_response() : on_request(wire));
      head_ = std::string{};
      is_open_ = true;
    }
  }
  const auto problem = parser_->feed(in);
  may_send_ = may_send_ || (is_client_ ? is_open_ : !received_.empty());
  append(data, std::exchange(received_, {}));
  if (problem != 0)
    return invalid_websocket(problem == http::ws_code::too_big ? "a message is too large" : "a frame is invalid");
  if (const auto ping = std::exchange(ping_, std::nullopt))
    WEIR_CHECK(put_frame(static_cast<std::uint8_t>(http::ws_opcode::pong), as_bytes(*ping), wire));
  if (may_send_)
    WEIR_CHECK(send(std::exchange(unsent_, {}), wire));
  return outcome_;
}

status websocket_codec::send(bytes_view data, bytes& wire) {
  if (!may_send_) {
    append(unsent_, data);
    return {};
  }
  while (!data.empty()) {
    const auto part = data.first(std::min(data.size(), max_websocket_frame));
    data = data.subspan(part.size());
    WEIR_CHECK(put_frame(static_cast<std::uint8_t>(http::ws_opcode::binary), part, wire));
  }
  return {};
}

status websocket_codec::put_frame(std::uint8_t opcode, bytes_view data, bytes& wire) const {
  std::array<std::uint8_t, 4> mask{};
  if (is_client_)
    WEIR_CHECK(random_bytes(mask));
  append(wire, as_bytes(http::ws_frame(static_cast<http::ws_opcode>(opcode), as_text(data),
                                       is_client_ ? mask.data() : nullptr)));
  return {};
}

} // namespace weir::libp2p
