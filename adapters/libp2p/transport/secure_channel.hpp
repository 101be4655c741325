#pragma once
// An authenticated and encrypted byte stream, without I/O. TLS and Noise implement it.
#include "adapters/libp2p/core/keys.hpp"

#include <functional>
#include <optional>

namespace weir::libp2p {

inline constexpr std::string_view tls_protocol = "/tls/1.0.0", noise_protocol = "/noise",
                                  yamux_protocol = "/yamux/1.0.0";

/// Every method appends the bytes for the peer to `wire`. After an error the channel is unusable.
class secure_channel {
public:
  /// Takes decrypted bytes. It may call `send`.
  using plaintext_sink = std::function<status(bytes_view)>;
  /// Returns where up to so many next decrypted bytes belong, or nothing.
  using room_source = std::function<std::span<std::uint8_t>(std::size_t)>;

  virtual ~secure_channel() = default;

  virtual status start(bytes& wire) = 0;
  /// Consumes all of `in`. `sink` is called only after the handshake.
  virtual status receive(bytes_view in, bytes& wire, const plaintext_sink& sink) = 0;
  /// Only after the handshake.
  virtual status send(bytes_view plaintext, bytes& wire) = 0;

  /// The channel may then put plaintext there before it calls the sink, which saves the sink a copy.
  void decrypt_into(room_source room) { plaintext_room_ = std::move(room); }

  bool established() const { return established_; }
  /// The authenticated peer, once the channel is established.
  const peer_id& remote() const { return remote_; }
  /// Whether the handshake selected yamux, which saves its negotiation.
  bool muxer_selected() const { return muxer_selected_; }

protected:
  /// An empty `expected` accepts any peer.
  explicit secure_channel(peer_id expected) : remote_{std::move(expected)} {}

  /// Records the peer that proved its key. errc::unauthenticated if it is not the expected one.
  status authenticate(const peer_id& actual) {
    if (!remote_.empty() && remote_ != actual)
      return fail(errc::unauthenticated, "The address belongs to another peer than " + remote_.text() + ".",
                  actual.text());
    remote_ = actual;
    return {};
  }

  room_source plaintext_room_;
  bool established_ = false;
  bool muxer_selected_ = false;

private:
  peer_id remote_;
};

} // namespace weir::libp2p
