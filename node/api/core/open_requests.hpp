#pragma once
// Breaks the connection of an HTTP request whose credential is revoked or expires while its body or its response is
// still being transferred. It holds one small entry for each open request that has a credential. HTTP thread only.
#include "adapters/http/exchange.hpp"
#include "adapters/loop/uv_loop.hpp"
#include "node/operations/core/services.hpp"

#include <unordered_map>

namespace weir::api {

class open_requests {
public:
  open_requests(services& node, loop::uv_loop& loop) : node_{node}, timer_{loop} {}

  void add(const http::exchange_ptr& x);
  /// Records the credential that the request was admitted with. Ignores a request that was not added.
  void set_caller(const http::request& r, const caller& who);
  /// For a request that ends in another way, or that may revoke its own credential and must still get its response.
  void remove(const http::request& r) { entries_.erase(&r); }
  /// Call it after each revocation.
  void end_invalid();

private:
  struct entry {
    std::weak_ptr<http::exchange> x;
    caller who;
  };
  void drop_finished();
  void schedule_check(const caller& who);
  void ask_auth_server(const http::exchange_ptr& x);

  services& node_;
  loop::timer timer_;
  unix_ms next_check_; ///< 0 while the timer is stopped
  std::size_t drop_at_size_ = 0;
  std::unordered_map<const http::request*, entry> entries_;
};

/// Only for a node whose listeners are open.
open_requests& requests_of(const services& node);

} // namespace weir::api
