#include "node/operations/cluster/forwarding.hpp"

#include "actors/support/request.hpp"
#include "adapters/loop/hosted.hpp"
#include "node/operations/ffs/cids.hpp"
#include "node/operations/schema/binary.hpp"

#include <caf/send.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::api {

namespace {

constexpr const char* forward_method = "operation";
constexpr std::chrono::milliseconds forward_retry_delay{50};
constexpr std::chrono::seconds forward_leader_wait{5};

constexpr auto leader_operations = std::to_array<std::string_view>({
    "buckets.create",
    "buckets.close",
    "contents.offload",
    "deals.resolve",
    "estimate",
    "wallets.list",
    "wallets.get",
    "wallets.create",
    "wallets.import",
    "wallets.escrow",
    "wallets.withdraw",
    "wallets.default",
    "wallets.send",
    "wallets.seed",
    "wallets.seed.show",
    "wallets.restore",
    "wallets.export",
    "ffs.instances.get",
    "ffs.instances.create",
    "ffs.instances.change",
    "ffs.instances.remove",
    "ffs.cids.push",
    "ffs.cids.remove",
    "ffs.cids.replace",
    "ffs.cids.stage",
    "ffs.jobs.cancel",
    "ffs.webhooks.test",
    "ffs.wallets.list",
    "ffs.wallets.create",
    "ffs.wallets.default",
    "ffs.wallets.send",
    "ffs.wallets.fund",
    "ffs.wallets.sign",
    "datasets.generations.files",
    "providers.refresh",
    "replications.create",
    "deals.propose",
    "clients.track",
    "contents.copy",
});
/// Beginnings of the names of operations that are not GET and still need no majority.
constexpr auto local_operations = std::to_array<std::string_view>(
    {"session.", "swarm.", "peering.", "store.", "devnet.", "routing.provide", "uploads.abandon", "uploads.folder",
     "uploads.symlink", "uploads.reference", "ffs.verify", "ffs.config.validate"});
/// The operations with their own handlers, in the same order.
std::array<operation, leader_operations.size()> unforwarded;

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

void complete_forwarded(const operation& op, const forwarded_outcome& outcome, const completion& done) {
  if (outcome.failure.code != errc::none)
    return done(outcome.failure);
  const nothing empty;
  if (op.response == nullptr)
    return done.succeed(&empty);
  const auto response = schema::from_binary(*op.response, outcome.response);
  response ? done.succeed(response->get()) : done(response.error());
}

void send_to_leader(const operation& op, const context& c, const std::string& call, const completion& done,
                    std::chrono::steady_clock::time_point give_up) {
  auto answered = [&op, c, done](const cluster::peer_reply& reply) {
    const auto outcome = records::decode<forwarded_outcome>(reply.body);
    if (!outcome)
      return done(outcome.error());
    await_revision(c, outcome->head, [&op, outcome = *outcome, done] { complete_forwarded(op, outcome, done); });
  };
  auto failed = [&op, c, call, done, give_up](const caf::error& reason) {
    const auto e = from_caf(reason);
    const bool has_not_run = e.code == errc::not_leader || e.code == errc::unreachable || e.code == errc::unsupported
                             || e.code == errc::forbidden;
    if (!has_not_run && op.verb != "GET")
      return done(fail(errc::outcome_unknown, "The leader of the cluster did not answer, and may have run the request. "
                                              "Read the record, or retry with the same Idempotency-Key."));
    if (std::chrono::steady_clock::now() > give_up || c.is_cancelled())
      return done(fail(errc::no_quorum, "This request needs the leader of the cluster, which this member cannot reach. "
                                        "Use another member, or start the members that are down."));
    run_after(c.self, c.node->commits.timer, forward_retry_delay,
              [&op, c, call, done, give_up] { send_to_leader(op, c, call, done, give_up); });
  };
  request_by(c.self, c.node->cluster->peers, caf::infinite, // infinite: the call has its own timeout
             answered, failed, cluster::peer_call{{}, forward_method, call, slow_ask_time});
}

/// An operation's handler is a plain function, so each wrapped one needs its own.
template <std::size_t... Index>
constexpr auto forwarding_handlers(std::index_sequence<Index...> /*unused*/) {
  return std::array<operation_function, sizeof...(Index)>{
      +[](const context& c, const void* request, const completion& done) {
        return run_on_leader(unforwarded[Index], c, request, done);
      }...};
}

using forward_promise = caf::typed_response_promise<cluster::peer_reply>;

void run_forwarded(const context& c, const forwarded_call& call, forward_promise answer) {
  if (!c.node->cluster->leading)
    return static_cast<void>(answer.deliver(to_caf(fail(errc::not_leader, "This member is not the leader."))));
  const auto listed = std::ranges::find(unforwarded, call.name, &operation::name);
  const auto* op = listed != unforwarded.end() ? &*listed : &hot_import_operation();
  const auto request = op->name != call.name || op->run == nullptr
                           ? fail(errc::unsupported, "The leader runs another version of Weir.", call.name)
                           : schema::from_binary(*op->request, call.request);
  const completion done{[op, node = c.node, answer](const error* failure, const void* response) {
    forwarded_outcome outcome;
    outcome.head = node->commits.records->head();
    if (failure != nullptr)
      outcome.failure = *failure;
    else if (op->response != nullptr)
      outcome.response = schema::to_binary(*op->response, response);
    forward_promise{answer}.deliver(cluster::peer_reply{records::encode(outcome)});
  }};
  if (const auto started = request ? op->run(c, request->get(), done) : request.error(); !started)
    done(started.error());
}

cluster::peer_handler::behavior_type forwarding_server(cluster::peer_handler::pointer self, services* node) {
  return {[self, node](const cluster::peer_request& request) -> caf::result<cluster::peer_reply> {
    auto call = records::decode<forwarded_call>(request.body);
    if (!call)
      return to_caf(call.error());
    auto answer = self->make_response_promise<cluster::peer_reply>();
    const context c{call->who, node, node->self, call->instance, call->request_id};
    await_revision(c, call->head, [c, call = *call, answer] { run_forwarded(c, call, answer); });
    return answer;
  }};
}

} // namespace

status run_on_leader(const operation& op, const context& c, const void* request, const completion& done) {
  if (!c.node->cluster || c.node->cluster->leading)
    return op.run(c, request, done);
  const forwarded_call call{std::string{op.name}, schema::to_binary(*op.request, request), c.who, c.instance,
                            c.request_id,         c.node->commits.records->head()};
  const std::chrono::milliseconds elections{5 * c.node->cluster->settings.election_timeout_ms};
  send_to_leader(op, c, records::encode(call), done,
                 std::chrono::steady_clock::now() + forward_leader_wait + elections);
  return {};
}

void forward_leader_operations(operations& all) {
  constexpr auto handlers = forwarding_handlers(std::make_index_sequence<leader_operations.size()>{});
  for (std::size_t i = 0; i < handlers.size(); ++i)
    if (const auto op = std::ranges::find(all, leader_operations[i], &operation::name); op != all.end()) {
      unforwarded[i] = *op;
      op->run = handlers[i];
    }
}

void serve_forwarded_operations(loop::host& http_thread, services& node) {
  (void)core_operations(); // fills `unforwarded`
  caf::anon_send(node.cluster->peers, cluster::register_method{forward_method, cluster::call_policy::members,
                                                               http_thread.spawn(forwarding_server, &node)});
}

void await_revision(const context& c, revision wanted, std::function<void()> next) {
  if (!c.node->cluster || c.node->commits.records->head() >= wanted)
    return next();
  request_by(
      c.self, c.node->cluster->consensus, caf::infinite, // infinite: consensus answers within its commit timeout
      [next](nothing) { next(); }, [next](const caf::error&) { next(); }, cluster::wait_for_sync{});
}

bool is_local_operation(const operation& op) {
  return std::ranges::any_of(local_operations, [&op](std::string_view prefix) { return op.name.starts_with(prefix); });
}

void before_write(const operation& op, const context& c, std::function<void()> next,
                  std::function<void(const error&)> refuse) {
  if (!c.node->cluster || op.verb == "GET" || !op.consumes.empty() || is_local_operation(op))
    return next();
  request_by(
      c.self, c.node->cluster->consensus, caf::infinite, // infinite: consensus answers within its commit timeout
      [next = std::move(next)](nothing) { next(); },
      [refuse = std::move(refuse)](const caf::error& e) { refuse(from_caf(e)); }, cluster::wait_for_sync{});
}

} // namespace weir::api
