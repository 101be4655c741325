#pragma once
// One of the node's HTTP listeners. It is bound first, so that its port is
// known, and answers 503 until its handler is let in.
#include "adapters/http/server.hpp"
#include "node/config/listeners.hpp"

namespace weir {

class door {
public:
  /// A port that was only a wish may be taken: then any other. errc::already_exists names one that is in use.
  status bind(loop::uv_loop& loop, const std::string& name, const listener_memory::place& at);
  void let_in(loop::uv_loop& loop, http::handler handler);
  void stop();

  std::string url() const;
  std::uint16_t port() const { return where_.port; }

private:
  result<http::bound_address> listen(loop::uv_loop& loop, const std::string& name, const std::string& host,
                                     std::uint16_t port);

  std::shared_ptr<http::handler> handler_; ///< changed on the loop thread only
  std::unique_ptr<http::server> server_;
  http::bound_address where_;
};

} // namespace weir
