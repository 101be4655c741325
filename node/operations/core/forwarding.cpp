#include "node/operations/core/forwarding.hpp"

#include "actors/cluster/consensus/feature_gate.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "adapters/loop/hosted.hpp"
#include "messages/support/retry.hpp"
#include "node/operations/core/hot_reads.hpp"
#include "node/operations/schema/binary.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace weir::api {

namespace {

/// For a leader that is known, but does not run its actors yet or cannot be reached.
constexpr retry_policy forward_retries{std::chrono::milliseconds{50}, std::chrono::milliseconds{400}};
constexpr std::chrono::seconds forward_leader_wait{5};

/// The method names the layout of the request and the response.
std::string method_of_level(std::uint64_t level) {
  return "operation." + std::to_string(std::min(level, cluster::supported_feature_level));
}

/// A field that cannot be sent must have its default, or the leader would do something else than the caller asked.
status check_not_used(const schema::boxed& request, std::uint64_t level) {
  const auto used = schema::find_used_field(*request.of, request.value.get(), level);
  if (used.empty())
    return {};
  return fail(errc::no_quorum,
              "This field needs a feature that some members of the cluster lack. Upgrade all members, or remove "
              "those that are gone. Nothing was written.",
              std::string{used});
}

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

using leadership_waiter_actor = cluster::leadership_listener::extend<caf::reacts_to<atom::wake>>;

/// Ends with the next change of the leadership, or after `max_wait`. If there is a leader, `retry_delay` ends it too.
leadership_waiter_actor::behavior_type leadership_waiter(leadership_waiter_actor::pointer self,
                                                         const cluster::consensus_actor& consensus,
                                                         const actor_wakeup& wakeup,
                                                         std::chrono::milliseconds retry_delay,
                                                         std::chrono::milliseconds max_wait) {
  self->attach_functor([wakeup] { wakeup.send(); });
  self->monitor(consensus);
  self->set_down_handler([self](const caf::down_msg&) { self->quit(); });
  caf::anon_send(consensus, cluster::watch_leadership{cluster::leadership_listener{self}});
  return {
      [self, retry_delay, max_wait, is_first = std::make_shared<bool>(true)](const cluster::leadership& now) {
        if (!std::exchange(*is_first, false))
          return self->quit();
        self->delayed_send(self, now.leader.empty() ? max_wait : std::min(retry_delay, max_wait), atom::wake_v);
      },
      [self](atom::wake) { self->quit(); },
  };
}

task<nothing> await_leader(const context& c, std::chrono::milliseconds retry_delay,
                           std::chrono::milliseconds max_wait) {
  const task_promise<nothing> done;
  const actor_wakeup wakeup{c.self, [done] { done(nothing{}); }};
  c.self->system().spawn(leadership_waiter, c.node->cluster->consensus, wakeup, retry_delay, max_wait);
  return done.get_task();
}

task<forwarded_outcome> send_to_leader(const operation& op, const context& c, const cluster::peer_call& call) {
  const auto deadline = c.self->clock().now() + forward_leader_wait
                        + std::chrono::milliseconds{5 * c.node->cluster->settings.election_timeout_ms};
  for (retry_schedule retries{forward_retries};;) {
    WEIR_AWAIT_RESULT(const auto reply, ask_actor(c.self, own_timeout, c.node->cluster->peers, call));
    if (reply)
      co_return records::decode<forwarded_outcome>(reply->body);
    const auto code = reply.error().code;
    const bool has_not_run =
        code == errc::not_leader || code == errc::unreachable || code == errc::unsupported || code == errc::forbidden;
    if (!has_not_run && op.verb != "GET")
      co_return fail(errc::outcome_unknown, "The leader of the cluster did not answer, and may have run the request. "
                                            "Read the record, or retry with the same Idempotency-Key.");
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - c.self->clock().now());
    if (left.count() <= 0 || c.is_cancelled())
      co_return fail(errc::no_quorum, "This request needs the leader of the cluster, which this member cannot reach. "
                                      "Use another member, or start the members that are down.");
    WEIR_AWAIT_CHECK(await_leader(c, retries.next().value_or(left), left));
  }
}

task<schema::boxed> forward_to_leader(const operation& op, const context& c, const schema::boxed& request) {
  WEIR_CO_TRY(const auto level, cluster::feature_level_in(*c.newest()));
  WEIR_CO_CHECK(check_not_used(request, level));
  const forwarded_call body{std::string{op.name},
                            schema::to_binary(*op.request, request.value.get(), level),
                            c.who,
                            c.instance,
                            c.request_id,
                            c.node->commits.records->head()};
  const cluster::peer_call call{{}, method_of_level(level), records::encode(body), slow_ask_time};
  WEIR_AWAIT(const auto outcome, send_to_leader(op, c, call));
  WEIR_AWAIT_CHECK(await_revision(c, outcome.head));
  if (outcome.failure.code != errc::none)
    co_return outcome.failure;
  if (op.response == nullptr)
    co_return schema::boxed{};
  WEIR_CO_TRY(auto response, schema::from_binary(*op.response, outcome.response, level));
  co_return schema::boxed{op.response, std::move(response)};
}

task<schema::boxed> run_forwarded(const context& c, const forwarded_call& call, std::uint64_t level) {
  const auto* listed = find_operation(core_operations(), call.name);
  const auto* op = listed != nullptr ? listed : &hot_import_operation();
  if (op->name != call.name)
    co_return fail(errc::unsupported, "The leader runs another version of Weir.", call.name);
  WEIR_CO_TRY(auto decoded, schema::from_binary(*op->request, call.request, level));
  const schema::boxed request{op->request, std::move(decoded)};
  WEIR_AWAIT_RESULT(auto response, op->run(c, request));
  co_return response;
}

task<cluster::peer_reply> answer_forwarded(services* node, forwarded_call call, std::uint64_t level) {
  const context c{call.who, node, node->self, call.instance, call.request_id};
  WEIR_AWAIT_CHECK(await_revision(c, call.head));
  if (!node->cluster->leading)
    co_return fail(errc::not_leader, "This member is not the leader.");
  WEIR_AWAIT_RESULT(const auto response, run_forwarded(c, call, level));
  forwarded_outcome outcome;
  outcome.head = node->commits.records->head();
  if (!response)
    outcome.failure = response.error();
  else if (response->of != nullptr)
    outcome.response = schema::to_binary(*response->of, response->value.get(), level);
  co_return cluster::peer_reply{records::encode(outcome)};
}

cluster::peer_handler::behavior_type forwarding_server(cluster::peer_handler::pointer self, services* node,
                                                       std::uint64_t level) {
  return {[self, node, level](const cluster::peer_request& request) -> caf::result<cluster::peer_reply> {
    auto call = records::decode<forwarded_call>(request.body);
    if (!call)
      return to_caf(call.error());
    return cluster::respond_with(self, answer_forwarded(node, *std::move(call), level));
  }};
}

} // namespace

task<schema::boxed> run_on_leader(const operation& op, const context& c, const schema::boxed& request) {
  return c.node->cluster && !c.node->cluster->leading ? forward_to_leader(op, c, request) : op.run(c, request);
}

void serve_forwarded_operations(loop::host& http_thread, services& node) {
  for (const auto level : {cluster::previous_feature_level, cluster::supported_feature_level})
    caf::anon_send(node.cluster->peers, cluster::register_method{method_of_level(level), cluster::call_policy::members,
                                                                 http_thread.spawn(forwarding_server, &node, level)});
}

/// It uses the context only before it waits.
task<nothing> await_revision(const context& c, revision wanted) {
  if (c.node->cluster && c.node->commits.records->head() < wanted) {
    WEIR_AWAIT_RESULT(std::ignore,
                      ask_actor(c.self, own_timeout, c.node->cluster->consensus, cluster::wait_for_sync{}));
  }
  co_return nothing{};
}

task<nothing> before_write(const operation& op, const context& c) {
  if (!c.node->cluster || op.verb == "GET" || !op.consumes.empty() || op.is_local)
    return nothing{};
  return ask_actor(c.self, own_timeout, c.node->cluster->consensus, cluster::wait_for_sync{});
}

} // namespace weir::api
