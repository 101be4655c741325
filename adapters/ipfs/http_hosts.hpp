#pragma once
// What all retrieval sessions share about HTTP providers: their connections, their load, and which of them are dead.
// Loop thread only.
#include "adapters/http/client.hpp"
#include "adapters/libp2p/core/address.hpp"

#include <map>

namespace weir::ipfs {

struct http_endpoint {
  std::string url; ///< the base URL
  libp2p::address_scope scope = libp2p::address_scope::public_only;

  friend auto operator<=>(const http_endpoint&, const http_endpoint&) = default;
};

class http_hosts {
public:
  explicit http_hosts(loop::uv_loop& loop) : loop_{loop}, idle_timer_{loop} {}

  /// `is_parallel` says that the session has another request at this endpoint. `events` needs `head` and `done`.
  http::call_ptr request(const http_endpoint& to, http::client_request what, bool is_parallel,
                         http::call_events events);
  bool has_room_for_parallel() const;
  /// Whether a provider that has sent a session nothing yet may be asked. Silent hosts must not take all connections.
  bool has_room_for_probe(const http_endpoint& to) const;

  /// The mark lasts for ten minutes, or until the endpoint answers.
  void mark_dead(const http_endpoint& endpoint);
  bool is_dead(const http_endpoint& endpoint) const;

private:
  http::client& client_for(libp2p::address_scope scope);

  loop::uv_loop& loop_;
  std::map<http_endpoint, loop::milliseconds> dead_until_;
  std::map<http_endpoint, std::size_t> running_;
  std::size_t total_ = 0, parallel_ = 0;
  loop::timer idle_timer_;
  /// An address is checked when its connection opens, so the scopes must not share connections.
  std::map<libp2p::address_scope, http::client> clients_;
};

} // namespace weir::ipfs
