#pragma once
// The client side of Boost's deal protocols. Each call dials the provider if necessary, opens a stream, writes one
// CBOR item and reads one. The threading rules are those of `host`.
//
// errc::unreachable and errc::unsupported (the peer is not a Boost provider) mean that the request was not sent. A
// proposal that was sent and got no response is errc::outcome_unknown: query its status before sending it again.
#include "adapters/libp2p/host/host.hpp"
#include "storage/filecoin/mk12.hpp"

namespace weir::libp2p::boost_deals {

inline constexpr std::size_t max_response_size = 64 << 10;

struct provider {
  peer_info peer;
  address_scope scope = address_scope::public_only; ///< the addresses come from the chain
  milliseconds timeout{60'000};                     ///< for the whole response
};

/// One way to retrieve data from a provider, such as "http", "libp2p" or "bitswap".
struct transport {
  std::string name;
  std::vector<multiaddr> addresses; ///< without those that Weir cannot read
};

enum class request_kind : std::uint8_t { proposal, status, ask, transports };

/// The protocol ids of a request, newest first.
std::vector<std::string> protocols_of(request_kind kind);
/// Reads one CBOR item of at most `max_response_size` bytes. Loop thread only.
void read_item(const stream_ptr& in, loop::uv_loop& loop, milliseconds timeout, const handler<bytes>& done);

/// Sends an encoded request and returns the encoded response.
void call(host& own, const provider& to, request_kind kind, const bytes& request, const handler<bytes>& done);

/// errc::malformed.
result<std::vector<transport>> decode_transports(bytes_view response);

} // namespace weir::libp2p::boost_deals
