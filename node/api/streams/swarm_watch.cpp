#include "node/api/streams/swarm_watch.hpp"

#include "actors/ipfs/swarm/requests.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api {

namespace swarm_watch {

/// Ends when the stream can take another event. errc::cancelled once the client has gone.
task<nothing> send(const std::weak_ptr<http::sse_stream>& to, const ipfs::swarm_sample& sample) {
  const auto stream = to.lock();
  if (!stream || !stream->is_open())
    return fail(errc::cancelled);
  if (stream->send({"", "swarm", schema::to_json(sample)}))
    return nothing{};
  const task_promise<nothing> drained;
  stream->on_drain([drained] { drained(nothing{}); });
  return drained.get_task();
}

task<nothing> send_changes(context c, std::weak_ptr<http::sse_stream> to) {
  for (ipfs::await_swarm_change_request next;;) {
    WEIR_AWAIT(const auto sample, c.ask(next));
    if (std::exchange(next.version, sample.version) != sample.version)
      WEIR_AWAIT_CHECK(send(to, sample));
    else if (to.expired())
      co_return nothing{};
  }
}

/// An actor, so that the watch service ends it with its token and when the node stops.
struct watcher_state {
  watcher_state() = default;
  watcher_state(const watcher_state&) = delete;
  watcher_state& operator=(const watcher_state&) = delete;
  ~watcher_state() {
    if (stream)
      service->left(stream.get());
  }

  static constexpr const char* name = "swarm-watch";
  std::shared_ptr<watch_service> service;
  std::shared_ptr<http::sse_stream> stream;
};

caf::behavior watcher(caf::stateful_actor<watcher_state>* self, const http_call& c) {
  auto& state = self->state;
  state.service = c.node->watches;
  if (!c.x->open())
    return {};
  state.stream = http::sse_stream::open(c.x, state.service->owner());
  state.service->joined(state.stream.get(), self->address(), c);
  state.stream->on_close([me = self->address()] {
    if (const auto alive = caf::actor_cast<caf::actor>(me))
      caf::anon_send_exit(alive, caf::exit_reason::user_shutdown);
  });
  const std::weak_ptr stream = state.stream;
  send_changes({c.who, c.node, c.self}, stream).then([stream](const result<nothing>&) {
    if (const auto alive = stream.lock(); alive && alive->is_open())
      alive->close();
  });
  return {[](atom::wake) {}};
}

status watch(const http_call& c, const no_request&) {
  c.node->watches->host().spawn(watcher, c);
  return {};
}

} // namespace swarm_watch

operations swarm_watch_operations() {
  return {define<swarm_watch::watch>(
      "swarm.watch", "GET /swarm/watch", allow::admin, "Stream the connected peers and their traffic.",
      {.description = "The event `swarm` has the members of GET /swarm, `time`, and the peers as `items`. It comes at "
                      "most once a second, when something has changed. The event `node` is that of GET /watch.",
       .produces = event_stream})};
}

} // namespace weir::api
