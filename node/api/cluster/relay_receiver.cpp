// The member that has an upload serves a relayed request through an exchange in memory.
#include "actors/cluster/replication/respond.hpp"
#include "adapters/loop/hosted.hpp"
#include "node/api/cluster/relay_messages.hpp"
#include "node/api/cluster/upload_relay.hpp"
#include "node/operations/core/forwarding.hpp"
#include "storage/records/codec.hpp"

#include <caf/send.hpp>

namespace weir::api {

namespace {

constexpr std::size_t max_relayed_requests = 1024, relay_slice_size = 256U << 10;
/// A request ends after one to two such times without a step, because its sender has gone.
constexpr std::chrono::minutes relay_idle_time{2};

result<http::request> request_of_step(const relay_step& step) {
  using enum http::method;
  http::request r;
  r.verb = other;
  for (const auto verb : {get, head, post, put, del})
    if (to_string(verb) == step.verb)
      r.verb = verb;
  r.verb_name = step.verb;
  r.raw_target = step.target;
  WEIR_TRY(const auto target, http::split_target(step.target));
  r.raw_path = target.path;
  r.raw_query = target.query;
  WEIR_TRY(r.path, http::percent_decode(target.path));
  WEIR_TRY(r.params, http::query::parse(target.query));
  for (const auto& header : step.headers)
    r.fields.add(header.name, header.value);
  r.host = step.host;
  r.peer = step.client;
  r.has_body = step.has_body;
  r.content_length = step.has_length ? std::optional{step.length} : std::nullopt;
  return r;
}

/// The requests of an upload have whole responses, so it streams none.
class relayed_request final : public http::exchange_transport, public std::enable_shared_from_this<relayed_request> {
public:
  http::exchange_ptr open(http::request r) {
    auto x = std::make_shared<http::exchange>(*this, std::move(r));
    exchange_ = x.get();
    return x;
  }

  /// Ends when the handler has taken the data of a step that is not the last, or has responded.
  task<relay_reply> take(relay_step step) {
    if (response_)
      return *response_;
    input_ = std::move(step.data);
    taken_ = 0;
    is_last_ = step.is_last;
    is_idle_ = false;
    auto replied = reply_.emplace().get_task();
    feed();
    return replied;
  }

  /// Returns whether no step has come since the last call.
  bool check_idle() { return !reply_ && std::exchange(is_idle_, true); }

  void abort(const error& why) override {
    const auto end_body = reader_.end;
    const auto closed = closed_;
    respond(http::response::problem(why));
    if (end_body)
      end_body(fail(errc::unreachable, "The client disconnected."));
    if (closed)
      closed();
  }

private:
  void start_body(http::body_reader reader, std::uint64_t limit) override {
    reader_ = std::move(reader);
    room_ = limit;
    feed();
  }
  void pause_body(bool on) override {
    is_paused_ = on;
    feed();
  }

  void feed() {
    if (std::exchange(is_feeding_, true))
      return;
    const auto self = shared_from_this();
    while (reply_ && reader_.end && !is_paused_) {
      const auto slice = as_bytes(input_).subspan(taken_, std::min(relay_slice_size, input_.size() - taken_));
      if (slice.size() > room_) {
        std::exchange(reader_, {}).end(fail(errc::too_large, "The request body is too large."));
      } else if (!slice.empty()) {
        room_ -= slice.size();
        taken_ += slice.size();
        if (const auto read = reader_.data) // a copy, because the call may end the exchange
          read(slice);
      } else if (is_last_) {
        std::exchange(reader_, {}).end({});
      } else {
        (*std::exchange(reply_, {}))(relay_reply{});
      }
    }
    is_feeding_ = false;
  }

  void respond(http::response answer) override {
    if (response_)
      return;
    const auto self = shared_from_this();
    response_ = relay_reply{static_cast<std::uint32_t>(answer.status), {}, std::string{as_text(answer.body.view)}};
    for (const auto& field : answer.fields)
      response_->headers.push_back({field.name, field.value});
    if (auto* x = std::exchange(exchange_, nullptr))
      release(*x);
    const auto reader = std::exchange(reader_, {}); // these may own the exchange
    const auto closed = std::exchange(closed_, {});
    if (const auto reply = std::exchange(reply_, {}))
      (*reply)(*response_);
  }

  void dropped(bool /* begun */) override {
    exchange_ = nullptr;
    abort(fail(errc::internal));
  }
  void on_close(std::function<void()> what) override { closed_ = std::move(what); }
  void begin(http::head) override { abort(fail(errc::internal)); }
  void send_file(http::head, loop::owned_fd, std::uint64_t, std::uint64_t, loop::file_observer) override {
    abort(fail(errc::internal));
  }
  void upgrade(http::headers, std::shared_ptr<http::upgraded>) override { abort(fail(errc::internal)); }
  bool write_body(http::owned_bytes) override { return false; }
  void end() override {}
  void on_drain(std::function<void()>) override {}
  void close_on_eof() override {}
  std::uint64_t queued() const override { return 0; }

  http::exchange* exchange_ = nullptr;
  http::body_reader reader_;
  std::function<void()> closed_;
  std::string input_;
  std::size_t taken_ = 0;
  std::uint64_t room_ = 0; ///< bytes until the handler's limit
  bool is_last_ = false, is_paused_ = false, is_feeding_ = false, is_idle_ = false;
  std::optional<task_promise<relay_reply>> reply_; ///< to the current step
  std::optional<relay_reply> response_;
};

struct relay_state {
  services* node;
  http::handler api, s3;
  std::map<std::string, std::shared_ptr<relayed_request>> requests{};

  void abort_idle(bool all) {
    for (const auto& [id, request] : decltype(requests){requests}) // a copy, because ending a request runs handlers
      if (all || request->check_idle()) {
        requests.erase(id);
        request->abort(fail(all ? errc::shutting_down : errc::timeout));
      }
  }
};

task<cluster::peer_reply> answer_step(std::shared_ptr<relay_state> state, relay_step step) {
  const auto id = step.id;
  if (!step.verb.empty()) {
    const context c{{}, state->node, state->node->self};
    WEIR_AWAIT_CHECK(await_revision(c, step.head));
    if (state->requests.size() >= max_relayed_requests || state->requests.contains(id))
      co_return fail(errc::overloaded);
    WEIR_CO_TRY(auto head, request_of_step(step));
    const auto opened = state->requests[id] = std::make_shared<relayed_request>();
    (step.is_s3 ? state->s3 : state->api)(opened->open(std::move(head)));
  }
  const auto found = state->requests.find(id);
  if (found == state->requests.end())
    co_return fail(errc::not_found);
  const auto request = found->second;
  if (step.is_cancelled)
    request->abort(fail(errc::cancelled));
  WEIR_AWAIT(auto reply, request->take(std::move(step)));
  if (reply.status != 0)
    state->requests.erase(id);
  reply.head = state->node->commits.records->head();
  co_return cluster::peer_reply{records::encode(reply)};
}

using relay_actor = cluster::peer_handler::extend<caf::reacts_to<atom::wake>>;

task<cluster::peer_reply> answer_member(const std::shared_ptr<relay_state>& state,
                                        const cluster::peer_request& request) {
  if (request.method == list_uploads_method) {
    WEIR_TRY(auto list, answer_upload_list(*state->node, request.body));
    return cluster::peer_reply{std::move(list)};
  }
  WEIR_TRY(auto step, records::decode<relay_step>(request.body));
  return answer_step(state, std::move(step));
}

relay_actor::behavior_type relay_server(relay_actor::pointer self, std::shared_ptr<relay_state> state) {
  self->attach_functor([state] { state->abort_idle(true); });
  self->delayed_send(self, relay_idle_time, atom::wake_v);
  return {
      [self, state](const cluster::peer_request& request) {
        return cluster::respond_with(self, answer_member(state, request));
      },
      [self, state](atom::wake) {
        state->abort_idle(false);
        self->delayed_send(self, relay_idle_time, atom::wake_v);
      },
  };
}

} // namespace

void serve_relayed_uploads(loop::host& http_thread, services& node, http::handler api, http::handler s3) {
  const auto server =
      http_thread.spawn(relay_server, std::make_shared<relay_state>(relay_state{&node, std::move(api), std::move(s3)}));
  for (const auto* method : {list_uploads_method, relay_method})
    caf::anon_send(node.cluster->peers,
                   cluster::register_method{method, cluster::call_policy::members, cluster::peer_handler{server}});
}

} // namespace weir::api
