#pragma once
// A byte stream in binary WebSocket messages (RFC 6455), with the opening handshake and without I/O.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <memory>
#include <optional>

namespace weir::http {
class ws_parser;
} // namespace weir::http

namespace weir::libp2p {

/// Every method appends the bytes for the peer to `wire`. After an error the codec is unusable.
class websocket_codec {
public:
  static constexpr std::size_t max_head_size = 8 << 10, max_message_size = 1 << 20;

  explicit websocket_codec(bool is_client);
  ~websocket_codec();

  /// A client calls this first. `authority` is the server's host and port.
  status request(const std::string& authority, bytes& wire);
  /// Consumes all of `in`, and appends the content of complete messages to `data`. errc::unreachable if the peer has
  /// closed the WebSocket, and errc::protocol for invalid input.
  status receive(bytes_view in, bytes& wire, bytes& data);
  /// Data waits in the codec until the handshake has ended, and a server's until the client has sent some. js-libp2p
  /// loses a message that arrives together with the handshake's answer.
  status send(bytes_view data, bytes& wire);

private:
  status on_request(bytes& wire) const;
  status on_response() const;
  status put_frame(std::uint8_t opcode, bytes_view data, bytes& wire) const;

  bool is_client_, is_open_ = false, may_send_ = false;
  std::string key_, head_;
  bytes unsent_, received_;
  std::optional<std::string> ping_; ///< the newest one that has no answer yet
  status outcome_;
  std::unique_ptr<http::ws_parser> parser_;
};

} // namespace weir::libp2p
