#include "node/api/streams/watch.hpp"

#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "messages/support/log.hpp"
#include "messages/types/units.hpp"
#include "node/api/core/routes.hpp"
#include "node/operations/node/info.hpp"
#include "node/operations/schema/json.hpp"

#include <algorithm>
#include <caf/actor_ostream.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <span>

namespace weir::api {

namespace {

constexpr std::chrono::milliseconds pulse{1000};
constexpr std::chrono::seconds hub_time{30};
constexpr std::size_t told_in_turn = 16; ///< transactions; a batch of the journal has up to 128

struct watcher_state {
  explicit watcher_state(log_listener::pointer self) : self{self} {}
  ~watcher_state() {
    if (stream)
      service->left(stream.get());
  }

  void start();
  void take(const log_batch& batch);
  void finish(const error& why);

  static constexpr const char* name = "event-stream";
  log_listener::pointer self;
  std::shared_ptr<watch_service> service;
  http_call c;
  event_filter filter;
  revision told; ///< the last one that went out; where the stream begins, before
  watch_hub_actor hub;
  std::shared_ptr<http::sse_stream> stream;
};

std::string compacted_text(const services& node) {
  const auto& store = *node.commits.records;
  json::writer w;
  w.begin_object().member("oldest", store.oldest().value).member("revision", store.head().value).end_object();
  return w.take();
}

void watcher_state::start() {
  stream = http::sse_stream::open(c.x, service->owner());
  auto me = caf::actor_cast<caf::actor_addr>(self);
  service->joined(stream.get(), me, c);
  stream->on_close([me] {
    if (auto alive = caf::actor_cast<caf::actor>(me))
      caf::anon_send_exit(alive, caf::exit_reason::user_shutdown);
  });
}

/// What is left of a batch waits for the next turn of the loop, which serves others in between.
void watcher_state::take(const log_batch& batch) {
  if (!stream)
    return;
  bool room = true;
  auto end = batch.entries.begin() + static_cast<std::ptrdiff_t>(std::min(batch.entries.size(), told_in_turn));
  for (const auto& t : std::span{batch.entries.begin(), end}) {
    auto view = filter.view_of(*t);
    if (!view)
      continue;
    view->previous = std::exchange(told, t->rev);
    room = stream->send({std::to_string(t->rev.value), "transaction", schema::to_json(*view)});
  }
  log_batch left{{end, batch.entries.end()}, batch.upto, batch.ended};
  if (left.entries.empty() && batch.ended.code != errc::none)
    return finish(batch.ended);
  auto go_on = [to = hub, weak = caf::actor_cast<caf::actor_addr>(self), left = std::move(left)] {
    auto alive = caf::actor_cast<caf::actor>(weak);
    if (!alive)
      return;
    // cast: the weak pointer is to this actor
    auto listener = caf::actor_cast<log_listener>(alive);
    if (left.entries.empty())
      caf::anon_send(to, atom::ack_v, listener);
    else
      caf::anon_send(listener, left);
  };
  room ? go_on() : stream->on_drain(std::move(go_on));
}

void watcher_state::finish(const error& why) {
  if (why.code == errc::compacted)
    stream->send({"", "compacted", compacted_text(*c.node)});
  self->quit();
}

log_listener::behavior_type watcher(log_listener::stateful_pointer<watcher_state> self,
                                    std::shared_ptr<watch_service> service, http_call c, event_filter filter,
                                    watch_hub_actor hub, open_log_watch wish) {
  auto& s = self->state;
  s.service = std::move(service);
  s.c = std::move(c);
  s.filter = std::move(filter);
  s.hub = std::move(hub);
  s.told = wish.after;
  auto started = [self](nothing) { self->state.start(); };
  auto refused = [self](const caf::error& e) {
    auto why = from_caf(e);
    auto answer = http::response::problem(why);
    answer.fields.add("Weir-Revision", std::to_string(self->state.c.node->commits.records->head().value));
    self->state.c.x->respond(std::move(answer));
    self->quit();
  };
  self->request(s.hub, hub_time, atom::watch_v, std::move(wish), log_listener{self}).then(started, refused);
  return {[self](const log_batch& batch) { self->state.take(batch); }};
}

/// Ends the streams and the requests of a credential when that is revoked.
log_listener::behavior_type revocation_follower(log_listener::pointer self, const watch_hub_actor& hub, revision after,
                                                const std::weak_ptr<watch_service>& service) {
  using enum event_kind;
  const open_log_watch request{
      after,
      {{token_revoked, user_changed, s3_key_revoked, share_revoked, grant_changed, grant_revoked}, {}, {}},
      content_events::per_set};
  self->request(hub, hub_time, atom::watch_v, request, log_listener{self})
      .then([](nothing) {},
            [](const caf::error& e) {
              spdlog::error("Streams will not end with their credentials: {}", to_string(from_caf(e)));
            });
  return {[self, hub, service](const log_batch& batch) {
    if (const auto alive = batch.entries.empty() ? nullptr : service.lock())
      alive->drop_revoked();
    self->send(hub, atom::ack_v, log_listener{self});
  }};
}

struct watch_request : stream_request {
  event_selector events;
  bool records = false;
  void describe(schema::builder& f) {
    stream_request::describe(f);
    events.describe(f);
    f("records", records, "Include the records that each transaction changed.");
  }
};

status watch_events(const http_call& c, const watch_request& q) {
  WEIR_TRY(const auto from, q.start(c));
  WEIR_TRY(auto filter, q.events.filter(c.who));
  filter.with_records = q.records;
  filter.newest = [node = c.node] { return node->newest(); };
  c.node->watches->open(c, std::move(filter), from.value_or(c.node->commits.records->head()));
  return {};
}

void end_watcher(const caf::actor_addr& who) {
  if (auto alive = caf::actor_cast<caf::actor>(who))
    caf::anon_send_exit(alive, caf::exit_reason::user_shutdown);
}

} // namespace

void stream_request::describe(schema::builder& f) {
  f("from", from, "Start after this revision. The header Last-Event-ID takes precedence.");
}

result<std::optional<revision>> stream_request::start(const http_call& c) const {
  const auto last = c.x->request().header("last-event-id");
  if (!last || last->empty())
    return last ? std::nullopt : from;
  WEIR_TRY(const auto number, parse_number(*last));
  return std::optional{revision{number}};
}

watch_service::watch_service(services& node, loop::host& host, loop::uv_loop& owner)
    : node_{node}, host_{host}, owner_{owner}, requests_{node, owner} {}

void watch_service::open(const http_call& c, event_filter filter, revision after) {
  host_.spawn_patient(watcher, shared_from_this(), c, filter, node_.hub, filter.watch_after(after));
}

void watch_service::follow_revocations() {
  host_.spawn(revocation_follower, node_.hub, node_.commits.records->head(), weak_from_this());
}

void watch_service::end_all() {
  for (const auto& [stream, w] : streams_)
    end_watcher(w.who);
}

void watch_service::drop_revoked() {
  for (const auto& [stream, w] : streams_)
    if (!check_credential(w.caller, *node_.newest(), node_.clock())
        || credentials::is_signed_out(*node_.newest(), w.secret, node_.clock()))
      end_watcher(w.who);
  requests_.end_invalid();
}

void watch_service::drop_expired() {
  auto now = node_.clock();
  for (const auto& [stream, w] : streams_)
    if (w.caller.expires.value != 0 && w.caller.expires < now)
      end_watcher(w.who);
}

void watch_service::joined(http::sse_stream* stream, caf::actor_addr watcher, const http_call& c) {
  streams_.emplace(stream, watching{std::move(watcher), c.who, token_of(c.x->request(), node_.rules)});
  if (pulse_)
    return;
  pulse_ = std::make_unique<loop::timer>(owner_);
  pulse_->start(
      pulse,
      [this] {
        drop_expired();
        tell_node();
      },
      pulse);
}

void watch_service::left(http::sse_stream* stream) {
  streams_.erase(stream);
  if (streams_.empty())
    pulse_.reset();
}

void watch_service::tell_node() {
  auto text = schema::to_json(live_node_view::of(node_));
  if (text == std::exchange(last_told_, text))
    return;
  for (const auto& [stream, w] : streams_)
    if (stream->is_open())
      stream->send({"", "node", text});
}

operations watch_operations() {
  return {define<watch_events>("events.watch", "GET /watch", allow::reader,
                               "Stream transactions and their events, from now or from a revision.",
                               {.produces = event_stream})};
}

} // namespace weir::api
