// The member that a client has reached sends the request on, while its body arrives.
#include "messages/types/ids.hpp"
#include "node/api/cluster/relay_messages.hpp"
#include "node/api/cluster/upload_relay.hpp"
#include "node/api/core/body_budget.hpp"
#include "node/operations/core/forwarding.hpp"
#include "storage/records/codec.hpp"

namespace weir::api {

namespace {

/// The part of a request's body that has arrived since the last step.
class arriving_body : public std::enable_shared_from_this<arriving_body> {
public:
  void start(const http::exchange_ptr& x) {
    const auto self = shared_from_this();
    x->read({.data =
                 [self, source = x.get()](bytes_view data) {
                   self->data_ += as_text(data);
                   if (self->data_.size() >= relay_step_size)
                     source->pause();
                   self->wake();
                 },
             .end =
                 [self](status how) {
                   self->end_ = std::move(how);
                   self->wake();
                 }});
  }

  /// Ends when there is something to take.
  task<nothing> wait() { return end_ || !data_.empty() ? task<nothing>{nothing{}} : waiter_.emplace().get_task(); }

  status take(relay_step& step) {
    WEIR_CHECK(end_.value_or(status{}));
    step.data = std::exchange(data_, {});
    step.is_last = end_.has_value();
    return {};
  }

private:
  void wake() {
    if (const auto waiter = std::exchange(waiter_, {}))
      (*waiter)(nothing{});
  }

  std::string data_;
  std::optional<status> end_;
  std::optional<task_promise<nothing>> waiter_;
};

relay_step first_step(const context& c, const http::request& r, relayed_listener listener) {
  relay_step step{make_uuid(), {}, false, false, r.verb_name, r.raw_target, r.host, r.peer};
  for (const auto& field : r.fields)
    step.headers.push_back({field.name, field.value});
  step.is_s3 = listener == relayed_listener::s3;
  step.has_body = r.has_body;
  step.has_length = r.content_length.has_value();
  step.length = r.content_length.value_or(0);
  step.head = c.node->commits.records->head();
  return step;
}

task<relay_reply> send_step(const context& c, const cluster::member_id& home, const relay_step& step) {
  const cluster::peer_call call{home, relay_method, records::encode(step), slow_ask_time};
  return ask_actor(c.self, own_timeout, c.node->cluster->peers, call).map([](const cluster::peer_reply& reply) {
    return records::decode<relay_reply>(reply.body);
  });
}

task<relay_reply> send_request(const context& c, const http::exchange_ptr& x, const cluster::member_id& home,
                               relay_step step) {
  const auto body = std::make_shared<arriving_body>();
  body->start(x);
  for (;;) {
    WEIR_AWAIT_CHECK(body->wait());
    WEIR_CO_CHECK(body->take(step));
    auto sent = send_step(c, home, step);
    x->resume();
    WEIR_AWAIT_RESULT(auto reply, std::move(sent));
    if (!reply)
      co_return fail(step.is_last ? errc::outcome_unknown : errc::overloaded,
                     "The member that has this upload did not answer. Repeat the request.");
    if (reply->status != 0)
      co_return reply;
    step = relay_step{step.id};
  }
}

} // namespace

task<bool> relay_upload(context c, http::exchange_ptr x, relayed_listener listener, upload_key key) {
  WEIR_AWAIT(const auto home, find_upload_home(c, std::move(key)));
  if (home.empty())
    co_return false;
  WEIR_AWAIT_CHECK(reserve_for_body(c, x, 2 * relay_step_size, body_kind::stream));
  const auto first = first_step(c, x->request(), listener);
  WEIR_AWAIT_RESULT(auto reply, send_request(c, x, home, first));
  if (!reply) {
    std::ignore = send_step(c, home, relay_step{first.id, {}, false, true});
    co_return reply.error();
  }
  WEIR_AWAIT_CHECK(await_revision(c, reply->head));
  http::response response{static_cast<int>(reply->status), {}, std::move(reply->body)};
  for (auto& header : reply->headers)
    response.fields.add(std::move(header.name), std::move(header.value));
  x->respond(std::move(response));
  co_return true;
}

} // namespace weir::api
