#include "node/api/kubo/public_pins.hpp"

#include "actors/ipfs/fetches.hpp"
#include "actors/support/subscription.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/ipfs/pinning.hpp"

namespace weir::api::kubo {

namespace public_pins {

using fetch_watcher = caf::typed_actor<follows_log>;

/// Follows the events of one fetch after revision `seen`, and ends with it.
fetch_watcher::behavior_type watch_fetch(fetch_watcher::pointer self, const command& c, const std::string& id,
                                         revision seen, bool progress, const reply<nothing>& done) {
  const domain d{c.http.node->commits, c.http.node->hub, {}, {}};
  const std::vector kinds{event_kind::fetch_progress, event_kind::fetch_done, event_kind::fetch_failed,
                          event_kind::fetch_removed};
  follow_log(self, d, seen, kinds);
  auto on_event = [self, c, id, progress, done, ended = false](const event& e) mutable {
    if (ended || e.subject != id)
      return;
    if (e.kind == event_kind::fetch_progress) {
      if (progress && c.http.x->queued() == 0)
        c.send(R"({"Progress":)" + std::string{fact_of(e, "blocks")} + R"(,"Bytes":)" + std::string{fact_of(e, "bytes")}
               + "}\n");
      return;
    }
    ended = true;
    if (e.kind == event_kind::fetch_done)
      done(nothing{});
    else if (e.kind == event_kind::fetch_failed)
      done(fail(errc_from_name(fact_of(e, "code")), std::string{fact_of(e, "message")}));
    else
      done(fail(errc::cancelled, "The fetch was cancelled."));
    self->quit();
  };
  return {log_handler(self, d, kinds, on_event)};
}

void cancel_fetch(services& node, const owner_id& owner, const std::string& id) {
  auto build = [owner, id](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto fetch, newest.find<dag_fetch>({owner, id}));
    if (fetch && !fetch->value.is_finished())
      remove_fetch(*fetch, t);
    return t;
  };
  node.commits.commit(node.self, build, [](const status&) {}); // If this fails, the fetch runs to its end.
}

status start_fetch(const command& c, const pin_request& request, bool progress, const reply<nothing>& done) {
  WEIR_TRY(auto fetch, new_fetch(c.http, request.root, {}));
  fetch.name = request.name;
  fetch.recursive = request.recursive;
  fetch.is_public = true;
  auto watch = [c, progress, done, seen = c.http.node->commits.records->head()](const dag_fetch& queued) {
    c.http.node->watches->host().spawn(watch_fetch, c, queued.id, seen, progress, done);
    c.http.x->on_close([node = c.http.node, owner = queued.owner, id = queued.id] { cancel_fetch(*node, owner, id); });
    c.http.x->close_on_eof();
    return status{};
  };
  return queue_fetch(c.http, fetch, done.after<dag_fetch>(watch));
}

} // namespace public_pins

status pin_publicly(const context& c, const pin_request& request, const reply<nothing>& done) {
  constexpr std::size_t max_name = 255; // as in Kubo
  if (request.name.size() > max_name)
    return fail(errc::too_large, "The name of a pin is too long.", {}, std::to_string(max_name) + " bytes");
  return pin_local(c, request.root, request.recursive, request.name,
                   done.after<pin>([c, done](const pin& made) { return make_public(c, made, done); }));
}

status fetch_and_pin(const command& c, const pin_request& request, bool progress, const reply<nothing>& done) {
  auto fetch_if_missing = [c, request, progress, done](const error* failure, const void*) {
    if (failure == nullptr)
      return done(nothing{});
    if (failure->code != errc::not_found || !c.may_fetch)
      return done(*failure);
    if (const auto started = public_pins::start_fetch(c, request, progress, done); !started)
      done(started.error());
  };
  return pin_publicly(c.http, request, reply<nothing>{fetch_if_missing});
}

} // namespace weir::api::kubo
