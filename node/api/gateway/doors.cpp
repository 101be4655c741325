#include "node/api/gateway/doors.hpp"

#include "adapters/gateway/routes.hpp"
#include "adapters/http/content.hpp"
#include "adapters/http/ranges.hpp"
#include "messages/actors/block_reads.hpp"
#include "node/api/core/call.hpp"
#include "node/operations/contents/kept.hpp"
#include "node/operations/core/token_uses.hpp"
#include "storage/support/file.hpp"

#include <fcntl.h>

namespace weir::api {

namespace {

void health(const http::exchange_ptr& x) {
  x->respond(http::response::json(200, R"({"status":"ok"})"));
}

/// The operator also gets any local block as a block or a CAR, even if nothing keeps it.
void authorize_root(const context& c, const gateway::root_query& query,
                    const std::function<void(const result<gateway::root_access>&)>& done) {
  auto found = [done, any_local = c.who.admin && query.verifiable](const result<kept_dag>& kept) {
    if (kept)
      done(gateway::root_access{kept->name, kept->local, true});
    else
      done(any_local ? result<gateway::root_access>{gateway::root_access{{}, true, false}} : kept.error());
  };
  find_kept(c, query.root, found, query.cached_only ? read_from::local : read_from::local_or_provider);
}

result<gateway::client> gateway_client(services& node, const access_rules& rules, const http::request& r) {
  WEIR_TRY(auto who, admit(r, node, rules, allow::reader));
  return gateway::client{who.owner.value, std::bind_front(authorize_root, context{who, &node, node.self})};
}

gateway::block_reader retriever_reader(services& node, bool may_retrieve) {
  return [&node, from = may_retrieve ? read_from::local_or_provider : read_from::local,
          session = std::make_shared<read_session>()](std::function<status(block_source&)> step,
                                                      const std::function<void(const status&)>& done) {
    if (!node.actors.retriever)
      return done(not_in_this_role<retriever_actor>());
    node.self
        ->request(caf::actor_cast<block_reader_actor>(node.actors.retriever), slow_ask_time,
                  run_read_step{std::move(step), from, session})
        .then([done](nothing) { done({}); }, [done](const caf::error& e) { done(from_caf(e)); });
  };
}

void send_piece(const http::exchange_ptr& x, const cid& id, const hosted_piece& piece) {
  auto file = open_descriptor(piece.path, O_RDONLY);
  if (!file)
    return x->respond(http::response::problem(file.error()));
  http::content what;
  what.type = "application/piece";
  what.etag = http::entity_tag(id.text());
  what.file = loop::owned_fd{file->release()};
  what.size = piece.size;
  what.observer = piece.report;
  http::respond_content(*x, std::move(what));
}

void serve_piece(services& node, const piece_host_actor& host, const http::exchange_ptr& x) {
  auto id = cid::parse(x->request().capture("cid"));
  if (!id)
    return x->respond(http::response::problem(id.error()));
  auto refused = [x](const caf::error& e) { x->respond(http::response::problem(from_caf(e))); };
  node.self->request(host, ask_time, piece_access{*id, bearer_of(x->request())})
      .then(
          [x, id = *id, &node](const hosted_piece& piece) {
            node.uses->note(token_uses::of_deals, node.clock());
            send_piece(x, id, piece);
          },
          refused);
}

} // namespace

http::router gateway_routes(services& node, access_rules rules) {
  http::router routes;
  routes.add("GET", "/health", health);
  gateway::backend backend;
  backend.authenticate = [&node, rules](const http::request& r) { return gateway_client(node, rules, r); };
  backend.open_reader = [&node](bool may_retrieve) { return retriever_reader(node, may_retrieve); };
  backend.clock = [&node] { return node.clock(); };
  gateway::add_routes(routes, std::move(backend));
  return routes;
}

http::handler gateway_handler(services& node, access_rules rules) {
  return gateway::guarded(rules.need_token, gateway_routes(node, rules).handler());
}

http::router pieces_routes(services& node, const piece_host_actor& host) {
  http::router routes;
  routes.add("GET", "/health", health);
  routes.add("GET", "/piece/{cid}", [&node, host](const http::exchange_ptr& x) { serve_piece(node, host, x); });
  return routes;
}

http::handler pieces_handler(services& node, piece_host_actor host) {
  return pieces_routes(node, host).handler();
}

} // namespace weir::api
