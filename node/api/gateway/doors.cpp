#include "node/api/gateway/doors.hpp"

#include "adapters/http/content.hpp"
#include "adapters/http/guard.hpp"
#include "adapters/http/ranges.hpp"
#include "node/api/gateway/kept.hpp"
#include "node/api/reading.hpp"
#include "node/api/token_uses.hpp"
#include "storage/support/file.hpp"

#include <fcntl.h>

namespace weir::api {

namespace {

void health(const http::exchange_ptr& x) {
  x->respond(http::response::json(200, R"({"status":"ok"})"));
}

void serve_file(const call& c, kept_dag kept) {
  auto path = c.capture("path");
  auto name = path.empty() ? kept.name : path.substr(path.rfind('/') + 1);
  kept.read.path = path;
  ask(
      c, c.node->retriever, kept.read,
      [c, path, name, read = kept.read](const read_ticket& t) {
        if (t.entry.type == directory_entry::kind::file)
          return send_bytes(c, read, t, name, false);
        open_ticket closes{*c.node, t};
        c.fail(fail(errc::invalid_path, "This is not a file; name a file inside it.", path));
      },
      slow_ask_time);
}

constexpr std::string_view raw_type = "application/vnd.ipld.raw";
constexpr std::string_view car_type = "application/vnd.ipld.car";

/// What a verifying client asks for (specs.ipfs.tech/http-gateways/trustless-gateway); empty: the file itself.
std::string verifiable_type(const http::request& r) {
  if (auto format = r.params.get("format"))
    return "application/vnd.ipld." + std::string{*format};
  auto accept = r.header("accept").value_or("");
  auto first = http::trimmed(accept.substr(0, accept.find_first_of(",;")));
  return std::string{first.starts_with("application/vnd.ip") ? first : ""};
}

/// Such a client takes anything else than what it asked for for damage: better nothing.
status check_verifiable(const call& c, const std::string& type) {
  if (type != raw_type && type != car_type)
    return fail(errc::unsupported, "The gateway gives files, blocks (format=raw) and CARs (format=car).", type);
  if (!c.capture("path").empty())
    return fail(errc::unsupported, "Blocks and CARs are given by their own CID, without a path.", c.capture("path"));
  auto scope = c.param("dag-scope");
  if (!c.param("entity-bytes").empty() || (!scope.empty() && scope != "all" && scope != "block"))
    return fail(errc::unsupported, "A CAR has the whole DAG or its first block.", scope, "dag-scope=all or block");
  return {};
}

/// By the very name that was asked for. The operator gets any block that is here: who verifies
/// goes from one to the next.
void serve_verifiable(const call& c, const cid& root, const std::string& type) {
  if (auto can = check_verifiable(c, type); !can)
    return c.reply(http::response::problem(can.error(), 406));
  find_kept(c, root, [c, root, type](const result<kept_dag>& kept) {
    if (!kept && !c.who.admin)
      return c.fail(kept.error());
    auto from = kept ? read_from::local_or_provider : read_from::local;
    ask(
        c, c.node->retriever, open_read{c.who.owner, {}, {}, from, root},
        [c, type](const read_ticket& t) {
          type == raw_type ? send_block(c, t) : send_dag(c, t, c.param("dag-scope") == "block");
        },
        slow_ask_time);
  });
}

void serve_ipfs(const call& c) {
  auto root = cid::parse(c.capture("cid"));
  if (!good(c, root))
    return;
  if (auto type = verifiable_type(c.x->request()); !type.empty())
    return serve_verifiable(c, *root, type);
  find_kept(c, *root, [c](const result<kept_dag>& kept) {
    if (good(c, kept))
      serve_file(c, *kept);
  });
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
  auto serve = [&node, rules](const http::exchange_ptr& x) {
    auto who = identify(x->request(), *node.newest(), rules, node.clock());
    auto enough = who ? check_scope(*who, x->request().verb, ffs::scope::read) : status{who.error()};
    if (enough)
      node.uses->note(who->token_hash, node.clock());
    enough ? serve_ipfs(call{x, *who, &node, nullptr, {}}) : x->respond(http::response::problem(enough.error()));
  };
  routes.add("GET", "/health", health);
  routes.add("GET", "/ipfs/{cid}", serve);
  routes.add("GET", "/ipfs/{cid}/{path*}", serve);
  return routes;
}

http::handler gateway_handler(services& node, access_rules rules) {
  return http::guarded({.hosts = {}, .any_host = rules.need_token, .origins = {}, .same_origin = true},
                       gateway_routes(node, rules).handler());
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
