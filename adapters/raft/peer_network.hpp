#pragma once
// The network between the members of a cluster, on two libp2p protocols:
//
//   /weir/cluster/link/1.0.0   one lasting stream in each direction, with length-prefixed frames; members only
//   /weir/cluster/call/1.0.0   one stream for each call: a `call_request`, then a `call_response`
//
// A peer that is not a member may send 64 KiB in a call. Destroy the result before the host.
#include "adapters/libp2p/host/host.hpp"
#include "messages/actors/replicated_log.hpp"

namespace weir::cluster {

struct call_request {
  static constexpr std::uint32_t version = 1;
  std::string method, body;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("method", s.method);
    v("body", s.body);
  }
};

struct call_response {
  static constexpr std::uint32_t version = 1;
  std::string body;
  error failure{errc::none, {}, {}, {}};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("body", s.body);
    v("code", s.failure.code);
    v("message", s.failure.message);
    v("value", s.failure.value);
    v("limit", s.failure.limit);
  }
};

/// A call fails with errc::unreachable if the request was not sent, and with errc::timeout if no answer came.
std::shared_ptr<peer_transport> make_peer_network(libp2p::host& host);

} // namespace weir::cluster
