#include "node/api/streams/swarm_watch.hpp"

#include "node/api/core/routes.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/ipfs/swarm.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api {

namespace swarm_watch {

constexpr loop::milliseconds sample_interval{1000};

struct sample : swarm_view {
  unix_ms time;
  std::vector<swarm_peer_view> items;
  void describe(schema::builder& f) {
    swarm_view::describe(f);
    f.named("SwarmSample");
    f("time", time);
    f("items", items);
  }
};

/// An actor, so that the watch service ends it with its token and when the node stops.
struct watcher_state {
  watcher_state() = default;
  watcher_state(const watcher_state&) = delete;
  watcher_state& operator=(const watcher_state&) = delete;
  ~watcher_state() {
    if (stream)
      service->left(stream.get());
  }

  void send() {
    if (*congested)
      return;
    sample now{swarm_view::of(*node), {}, swarm_peer_view::list(*node)};
    if (const auto text = schema::to_json(now); std::exchange(last_sent, text) == text)
      return;
    now.time = node->clock();
    *congested = !stream->send({"", "swarm", schema::to_json(now)});
    if (*congested)
      stream->on_drain([flag = congested] { *flag = false; });
  }

  static constexpr const char* name = "swarm-watch";
  const services* node = nullptr;
  std::shared_ptr<watch_service> service;
  std::shared_ptr<http::sse_stream> stream;
  std::unique_ptr<loop::timer> ticker;
  std::string last_sent; ///< without its time
  std::shared_ptr<bool> congested = std::make_shared<bool>(false);
};

caf::behavior watcher(caf::stateful_actor<watcher_state>* self, const http_call& c) {
  auto& state = self->state;
  state.node = c.node;
  state.service = c.node->watches;
  if (!c.x->open())
    return {};
  state.stream = http::sse_stream::open(c.x, state.service->owner());
  state.service->joined(state.stream.get(), self->address(), c.who);
  state.stream->on_close([me = self->address()] {
    if (const auto alive = caf::actor_cast<caf::actor>(me))
      caf::anon_send_exit(alive, caf::exit_reason::user_shutdown);
  });
  state.ticker = std::make_unique<loop::timer>(state.service->owner());
  state.ticker->start(
      loop::milliseconds{0}, [self] { self->state.send(); }, sample_interval);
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
