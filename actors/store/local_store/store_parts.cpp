#include "actors/store/local_store/store_parts.hpp"

#include "actors/store/local_store/block_release.hpp"

#include <caf/send.hpp>

namespace weir::local_store {

task<std::shared_ptr<const void>> store_parts::claim(const cid& piece_id) const {
  return run([piece_id](const domain&, piece_shelf& files) {
    return result<std::shared_ptr<const void>>{files.claim(piece_id)};
  });
}

task<nothing> store_parts::commit_all(build_step next, commit_options options) const {
  for (bool more = true; more;)
    WEIR_AWAIT_CHECK(owner.commit([&](const records::reader& state) { return next(state, more = false); }, options));
  co_return nothing{};
}

void store_parts::announce(build_transaction build) const {
  auto once = [build = std::move(build), is_built = std::make_shared<bool>(false)](const records::reader& state) {
    return std::exchange(*is_built, true) ? result<transaction_builder>{transaction_builder{}} : build(state);
  };
  owner.run_detached("cannot record an event", owner.commit(std::move(once)));
}

void store_parts::announce(event what) const {
  announce([what = std::move(what)](const records::reader&) -> result<transaction_builder> {
    transaction_builder t;
    t.say(what);
    return t;
  });
}

void send_if_alive(const caf::weak_actor_ptr& to, std::any request) {
  if (const auto alive = to.lock())
    // cast: the weak pointer is to the service or its relay
    caf::anon_send(caf::actor_cast<service_actor>(alive), service_request{{}, std::move(request)});
}

std::function<status()> while_running(const domain& d) {
  return [d] { return check_running(d); };
}

} // namespace weir::local_store
