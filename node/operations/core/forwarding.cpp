#include "node/operations/core/forwarding.hpp"

#include "adapters/loop/hosted.hpp"
#include "messages/support/retry.hpp"
#include "node/operations/ffs/cids.hpp"
#include "node/operations/schema/binary.hpp"

#include <caf/send.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::api {

namespace {

constexpr const char* forward_method = "operation";
constexpr retry_policy forward_retries{std::chrono::milliseconds{50}, std::chrono::milliseconds{400}};
constexpr std::chrono::seconds forward_leader_wait{5};

struct forwarded_call {
  static constexpr std::uint32_t version = 1;
  std::string name, request;
  caller who;
  instance_id instance;
  std::string request_id;
  revision head;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("request", s.request);
    v("owner", s.who.owner);
    v("admin", s.who.admin);
    v("tokenInstance", s.who.instance);
    v("scopes", s.who.scopes);
    v("tokenHash", s.who.token_hash);
    v("expires", s.who.expires);
    v("instance", s.instance);
    v("requestId", s.request_id);
    v("head", s.head);
  }
};

/// The handler has run. An error of the call itself means that it has not, or that this is unknown.
struct forwarded_outcome {
  static constexpr std::uint32_t version = 1;
  std::string response;
  error failure{errc::none, {}, {}, {}};
  revision head;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("response", s.response);
    v("code", s.failure.code);
    v("message", s.failure.message);
    v("value", s.failure.value);
    v("limit", s.failure.limit);
    v("head", s.head);
  }
};

task<forwarded_outcome> send_to_leader(const operation& op, const context& c, const std::string& call) {
  auto policy = forward_retries;
  policy.deadline = forward_leader_wait + std::chrono::milliseconds{5 * c.node->cluster->settings.election_timeout_ms};
  for (retry_schedule retries{policy};;) {
    WEIR_AWAIT_RESULT(const auto reply, ask_actor(c.self, own_timeout, c.node->cluster->peers,
                                                  cluster::peer_call{{}, forward_method, call, slow_ask_time}));
    if (reply)
      co_return records::decode<forwarded_outcome>(reply->body);
    const auto code = reply.error().code;
    const bool has_not_run =
        code == errc::not_leader || code == errc::unreachable || code == errc::unsupported || code == errc::forbidden;
    if (!has_not_run && op.verb != "GET")
      co_return fail(errc::outcome_unknown, "The leader of the cluster did not answer, and may have run the request. "
                                            "Read the record, or retry with the same Idempotency-Key.");
    const auto wait = retries.next();
    if (!wait || c.is_cancelled())
      co_return fail(errc::no_quorum, "This request needs the leader of the cluster, which this member cannot reach. "
                                      "Use another member, or start the members that are down.");
    WEIR_AWAIT_CHECK(delay(c.self, c.node->commits.timer, *wait));
  }
}

task<schema::boxed> forward_to_leader(const operation& op, const context& c, const schema::boxed& request) {
  const auto call =
      records::encode(forwarded_call{std::string{op.name}, schema::to_binary(*op.request, request.value.get()), c.who,
                                     c.instance, c.request_id, c.node->commits.records->head()});
  WEIR_AWAIT(const auto outcome, send_to_leader(op, c, call));
  WEIR_AWAIT_CHECK(await_revision(c, outcome.head));
  if (outcome.failure.code != errc::none)
    co_return outcome.failure;
  if (op.response == nullptr)
    co_return schema::boxed{};
  WEIR_CO_TRY(auto response, schema::from_binary(*op.response, outcome.response));
  co_return schema::boxed{op.response, std::move(response)};
}

task<schema::boxed> run_forwarded(const context& c, const forwarded_call& call) {
  const auto* listed = find_operation(core_operations(), call.name);
  const auto* op = listed != nullptr ? listed : &hot_import_operation();
  if (op->name != call.name)
    co_return fail(errc::unsupported, "The leader runs another version of Weir.", call.name);
  WEIR_CO_TRY(auto decoded, schema::from_binary(*op->request, call.request));
  const schema::boxed request{op->request, std::move(decoded)};
  WEIR_AWAIT_RESULT(auto response, op->run(c, request));
  co_return response;
}

task<cluster::peer_reply> answer_forwarded(services* node, forwarded_call call) {
  const context c{call.who, node, node->self, call.instance, call.request_id};
  WEIR_AWAIT_CHECK(await_revision(c, call.head));
  if (!node->cluster->leading)
    co_return fail(errc::not_leader, "This member is not the leader.");
  WEIR_AWAIT_RESULT(const auto response, run_forwarded(c, call));
  forwarded_outcome outcome;
  outcome.head = node->commits.records->head();
  if (!response)
    outcome.failure = response.error();
  else if (response->of != nullptr)
    outcome.response = schema::to_binary(*response->of, response->value.get());
  co_return cluster::peer_reply{records::encode(outcome)};
}

cluster::peer_handler::behavior_type forwarding_server(cluster::peer_handler::pointer self, services* node) {
  return {[self, node](const cluster::peer_request& request) -> caf::result<cluster::peer_reply> {
    auto call = records::decode<forwarded_call>(request.body);
    if (!call)
      return to_caf(call.error());
    auto answer = self->make_response_promise<cluster::peer_reply>();
    answer_forwarded(node, *std::move(call)).then([answer](const result<cluster::peer_reply>& reply) mutable {
      reply ? answer.deliver(*reply) : answer.deliver(to_caf(reply.error()));
    });
    return answer;
  }};
}

} // namespace

task<schema::boxed> run_on_leader(const operation& op, const context& c, const schema::boxed& request) {
  return c.node->cluster && !c.node->cluster->leading ? forward_to_leader(op, c, request) : op.run(c, request);
}

void serve_forwarded_operations(loop::host& http_thread, services& node) {
  caf::anon_send(node.cluster->peers, cluster::register_method{forward_method, cluster::call_policy::members,
                                                               http_thread.spawn(forwarding_server, &node)});
}

task<nothing> await_revision(const context& c, revision wanted) {
  if (c.node->cluster && c.node->commits.records->head() < wanted) {
    WEIR_AWAIT_RESULT(std::ignore,
                      ask_actor(c.self, own_timeout, c.node->cluster->consensus, cluster::wait_for_sync{}));
  }
  co_return nothing{};
}

void await_revision(const context& c, revision wanted, std::function<void()> next) {
  await_revision(c, wanted).then([next = std::move(next)](const result<nothing>&) { next(); });
}

task<nothing> before_write(const operation& op, const context& c) {
  if (!c.node->cluster || op.verb == "GET" || !op.consumes.empty() || op.is_local)
    return nothing{};
  return ask_actor(c.self, own_timeout, c.node->cluster->consensus, cluster::wait_for_sync{});
}

} // namespace weir::api
