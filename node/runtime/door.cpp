#include "node/runtime/door.hpp"

#include "adapters/loop/uv_loop.hpp"
#include "messages/types/times.hpp"
#include "node/support/wall_clock.hpp"

#include <array>

namespace weir {

namespace {

constexpr loop::milliseconds drain_time{400};

void not_yet(const http::exchange_ptr& x) {
  x->respond(http::response::problem(fail(errc::overloaded, "The node is starting; try again in a moment."), 503));
}

/// Caches compute the age of a response from its Date.
std::string current_http_date() {
  return format_utc(wall_clock().value / 1000, "%a, %d %b %Y %H:%M:%S GMT");
}

} // namespace

status door::bind(loop::uv_loop& loop, const std::string& name, const listener_memory::place& at) {
  handler_ = std::make_shared<http::handler>(not_yet);
  auto bound = listen(loop, name, at.host, at.port);
  if (!bound && at.any && at.port != 0)
    bound = listen(loop, name, at.host, 0);
  if (!bound)
    return bound.error();
  where_ = *bound;
  return {};
}

result<http::bound_address> door::listen(loop::uv_loop& loop, const std::string& name, const std::string& host,
                                         std::uint16_t port) {
  http::server_options o;
  o.host = host;
  o.port = port;
  o.name = name;
  o.date = current_http_date;
  o.drain_timeout = drain_time;
  o.passes_connect = name == "gateway";
  server_ = std::make_unique<http::server>(loop, std::move(o),
                                           [current = handler_](http::exchange_ptr x) { (*current)(std::move(x)); });
  return server_->listen();
}

void door::let_in(loop::uv_loop& loop, http::handler handler) {
  loop.run([&] { *handler_ = std::move(handler); });
}

void door::stop() {
  if (server_)
    server_->stop();
}

std::string door::url() const {
  auto at = where_;
  if (at.host == "0.0.0.0")
    at.host = "127.0.0.1";
  if (at.host == "::")
    at.host = "::1";
  return "http://" + at.text();
}

} // namespace weir
