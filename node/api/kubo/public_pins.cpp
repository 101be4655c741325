#include "node/api/kubo/public_pins.hpp"

#include "node/operations/core/call.hpp"
#include "node/operations/ipfs/requests.hpp"

namespace weir::api::kubo {

namespace public_pins {

std::string mode_of(const pin_request& request) {
  return request.recursive ? "recursive" : "direct";
}

/// Cancels the fetch if the client disconnects or the call times out while the result exists.
std::shared_ptr<void> cancel_on_close(const command& c, const std::string& id) {
  context owner{c.http.who, c.http.node, c.http.self};
  owner.who.token_hash.clear(); // The end of the token also closes the connection.
  const std::function<void()> cancel = [owner, id] {
    std::ignore = call(owner, ipfs::remove_fetch_request{{id}}); // If this fails, the fetch runs to its end.
  };
  auto awaited = std::make_shared<std::stop_callback<std::function<void()>>>(c.timed_out, cancel);
  c.http.x->on_close([cancel, weak = std::weak_ptr{awaited}] {
    if (!weak.expired())
      cancel();
  });
  c.http.x->close_on_eof();
  return awaited;
}

} // namespace public_pins

task<nothing> pin_publicly(context c, pin_request request) {
  constexpr std::size_t max_name = 255; // as in Kubo
  if (request.name.size() > max_name)
    co_return fail(errc::too_large, "The name of a pin is too long.", {}, std::to_string(max_name) + " bytes");
  WEIR_AWAIT(const auto made,
             call(c, ipfs::add_pin_request{request.root, public_pins::mode_of(request), request.name}));
  WEIR_AWAIT_CHECK(call(c, ipfs::add_public_root_request{made.cid}));
  co_return nothing{};
}

task<nothing> fetch_and_pin(const command& c, pin_request request, bool progress) {
  WEIR_AWAIT_RESULT(const auto pinned, pin_publicly(c.http, request));
  if (pinned || pinned.error().code != errc::not_found || !c.may_fetch)
    co_return pinned;
  WEIR_CO_CHECK(c.before_fetch());
  WEIR_AWAIT(auto fetch,
             call(c.http, create_fetch_request{request.root, request.name, public_pins::mode_of(request), {}, true}));
  const auto awaited = public_pins::cancel_on_close(c, fetch.id);
  while (!fetch.is_finished()) {
    ipfs::await_fetch_request next{{fetch.id}};
    if (progress)
      next.blocks = fetch.blocks;
    WEIR_AWAIT(fetch, call(c.http, next));
    if (!fetch.is_finished() && c.http.x->queued() == 0)
      c.send(json_line(json::object({{"Progress", fetch.blocks}, {"Bytes", fetch.bytes}})));
  }
  if (fetch.state == fetch_state::failed)
    co_return fail(fetch.problem.code, fetch.problem.message);
  co_return nothing{};
}

} // namespace weir::api::kubo
