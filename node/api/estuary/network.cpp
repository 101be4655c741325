// Peers, peering, shuttles and autoretrieve servers.
#include "actors/cluster/pins/content_moves.hpp"
#include "actors/filecoin/providers/provider_service.hpp"
#include "actors/ipfs/swarm/requests.hpp"
#include "adapters/http/multipart.hpp"
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"
#include "node/api/estuary/request.hpp"
#include "node/api/estuary/shuttles.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/cluster/copy_status.hpp"
#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

namespace network_api {

using accounts::retrieval_server;

constexpr std::size_t max_peers = 100;

json::value peer_json(const std::string& id, const std::vector<std::string>& addresses) {
  return json::object({{"ID", id}, {"Addrs", json::array_of(addresses)}});
}

task<json::value> peers(const request& r) {
  return call(r.as_operator(), ipfs::list_swarm_peers_request{}).map([](const auto& connected) {
    auto ids = json::array();
    for (const auto& peer : connected.items)
      ids.items.push_back(json::scalar(peer.id));
    return ids;
  });
}

task<json::value> addresses(const request& r) {
  return own_peer::load(r).map([](const own_peer& self) {
    return json::object({{"id", self.id}, {"addresses", json::array_of(self.listen_addresses())}});
  });
}

task<json::value> list_peering(const request& r) {
  return call(r, ipfs::list_peering_request{}).map([](const ipfs::peering_view& peering) {
    auto list = json::array();
    for (const auto& peer : peering.items) {
      auto dialed = json::array();
      for (const auto& address : peer.addresses)
        dialed.items.push_back(json::scalar(address.substr(0, address.rfind("/p2p/"))));
      list.items.push_back(json::object({{"ID", peer.id}, {"Addrs", dialed}, {"Connected", peer.connected}}));
    }
    return list;
  });
}

/// Calls the operation once for each value of its only field, and answers with `message` and the request's list.
template <class Request>
task<json::value> for_each_peer(const request& r, std::vector<std::string> values, std::string message) {
  for (const auto& value : values)
    WEIR_AWAIT_CHECK(call(r, Request{{value}}));
  co_return json::object({{"message", message}, {"peers", r.body}});
}

status check_peer_list(const request& r) {
  if (!r.body.is_array() || r.body.items.size() > max_peers)
    return fail(errc::invalid_argument, "The body must be a list of at most 100 peers.");
  return {};
}

task<json::value> add_peering(const request& r) {
  WEIR_CHECK(check_peer_list(r));
  std::vector<std::string> dialed;
  for (const auto& peer : r.body.items) {
    if (peer["Addrs"].items.empty() || peer["Addrs"].items.size() > max_peers)
      return fail(errc::invalid_argument, "Each peer must have an `ID` and 1 to 100 `Addrs`.");
    for (const auto& address : peer["Addrs"].items)
      WEIR_CHECK(libp2p::peer_info::parse(dialed.emplace_back(address.string() + "/p2p/" + peer["ID"].string())));
  }
  return for_each_peer<ipfs::add_peering_request>(r, dialed, "Added the following Peers on Peering");
}

task<json::value> remove_peering(const request& r) {
  WEIR_CHECK(check_peer_list(r));
  std::vector<std::string> ids;
  for (const auto& id : r.body.items)
    WEIR_CHECK(libp2p::peer_id::parse(ids.emplace_back(id.string())));
  return for_each_peer<ipfs::remove_peering_request>(r, ids, "Removed the following Peers from Peering");
}

task<json::value> start_peering(const request& r) {
  return call(r, ipfs::start_peering_request{}).map(answer_with{json::object({{"message", "Peering Started."}})});
}

task<json::value> stop_peering(const request& r) {
  return call(r, ipfs::stop_peering_request{}).map(answer_with{json::object({{"message", "Peering Stopped."}})});
}

task<json::value> peering_status(const request& r) {
  return call(r, ipfs::list_peering_request{}).map([](const ipfs::peering_view& peering) {
    return json::object({{"state", peering.running ? "running" : "stopped"}});
  });
}

task<json::value> list_shuttles(const request& r) {
  WEIR_AWAIT(const auto members, core_members(r));
  auto list = json::array();
  for (const auto& member : members)
    list.items.push_back(
        json::object({{"handle", member.handle},
                      {"token", ""},
                      {"online", member.online},
                      {"lastConnection", time_text(member.last_seen)},
                      {"addrInfo", peer_json(member.peer_id, member.addresses)},
                      {"address", "<empty>"},
                      {"hostname", member.hostname},
                      {"storageStats", json::object({{"blockstoreSize", member.used_bytes + member.free_bytes},
                                                     {"blockstoreFree", member.free_bytes}})}}));
  co_return list;
}

task<json::value> move_to_shuttle(const request& r) {
  cluster::move_contents_request q{{}, r.body["destination"].string()};
  for (const auto& each : r.body["contents"].items) {
    WEIR_TRY(q.contents.emplace_back().value, id_of_number(*r.newest(), "content", each.string()));
  }
  if (q.contents.empty() || q.member.empty())
    return fail(errc::invalid_argument, "`contents` and `destination` are required.");
  return call(r, std::move(q)).map(answer_with{json::object()});
}

/// Every member checks its copies, because the shuttle fetches from them.
task<json::value> repin_all(const request& r) {
  WEIR_CO_CHECK(cluster::require_replication(r.node->cluster.get()));
  WEIR_AWAIT(const auto members, core_members(r));
  if (!std::ranges::contains(members, r.capture("shuttle"), &shuttle::handle))
    co_return no_such("shuttle", r.capture("shuttle").substr(0, 100));
  WEIR_AWAIT_CHECK(call(r, recover_all_request{}));
  co_return json::value{};
}

task<json::value> shuttle_internals(const request&) {
  return not_implemented("Start a node with `--role core` instead of a shuttle. Weir places data on nodes by itself.");
}

/// Weir does not advertise its contents in another server's name.
json::value server_json(const retrieval_server& server) {
  return json::object({{"handle", server.handle},
                       {"lastConnection", time_text(server.last_seen)},
                       {"lastAdvertisement", time_text({})},
                       {"advertiseInterval", "15m0s"},
                       {"addrInfo", peer_json(server.peer, server.addresses)}});
}

/// The fields of a form in either of its encodings, by name.
result<std::map<std::string, std::string>> form_fields(const request& r, const std::string& body,
                                                       std::initializer_list<const char*> names) {
  std::map<std::string, std::string> fields;
  const auto boundary = http::multipart_boundary(r.x->request().header("content-type").value_or(""));
  if (!boundary) {
    WEIR_TRY(const auto form, http::query::parse(body));
    for (const char* name : names)
      fields[name] = form.get(name).value_or("");
    return fields;
  }
  std::string* current = nullptr;
  const auto begin = [&](const http::multipart_part& part) {
    current = &fields.insert_or_assign(part.name, "").first->second;
    return status{};
  };
  const auto append = [&](bytes_view data) {
    current->append(as_text(data));
    return status{};
  };
  http::multipart_parser form{*boundary, {begin, append, [] { return status{}; }}};
  WEIR_CHECK(form.feed(as_bytes(body)));
  WEIR_CHECK(form.finish());
  return fields;
}

task<json::value> register_server(const request& r) {
  WEIR_AWAIT(const auto text, read_body(r, 16 << 10));
  WEIR_CO_TRY(auto form, form_fields(r, text, {"pubKey", "addresses"}));
  const auto key = base64_decode(form["pubKey"]);
  if (!key || key->empty())
    co_return fail(errc::invalid_argument, "The form must have `pubKey`, a libp2p public key in base64.");
  const auto token = "SECRET" + make_uuid() + "SECRET";
  retrieval_server server{token_hash(token), "AUTORETRIEVE" + make_uuid() + "HANDLE",
                          libp2p::peer_id::of_encoded_key(*key).text()};
  for (std::string_view rest = form["addresses"]; !rest.empty();) {
    const auto whole = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), whole.size() + 1));
    const auto& address = server.addresses.emplace_back(whole.substr(0, whole.rfind("/p2p/")));
    WEIR_CO_CHECK(libp2p::peer_info::parse(address + "/p2p/" + server.peer));
  }
  WEIR_AWAIT_CHECK(r.ask(add_retrieval_server{server}));
  auto shown = server_json(server);
  set(shown, "token", token);
  co_return shown;
}

result<json::value> list_servers(const request&, const records::reader& state) {
  auto list = json::array();
  WEIR_CHECK(
      state.each<retrieval_server>([&](const auto& server) { list.items.push_back(server_json(server.value)); }));
  return list;
}

task<json::value> heartbeat(const request& r) {
  return r.ask(report_retrieval_server{token_hash(bearer_of(r.x->request()))}).map(server_json);
}

} // namespace network_api

routes network_routes() {
  using namespace network_api;
  return {
      {"GET /public/net/peers", level::anyone, peers},
      {"GET /public/net/addrs /net/addrs", level::anyone, addresses},
      {"GET /admin/net/peers", level::admin, peers},
      {"GET /admin/peering/peers", level::admin, list_peering},
      {"POST /admin/peering/peers /admin/peering/peers/add", level::admin, add_peering},
      {"DELETE /admin/peering/peers", level::admin, remove_peering},
      {"POST /admin/peering/start", level::admin, start_peering},
      {"POST /admin/peering/stop", level::admin, stop_peering},
      {"GET /admin/peering/status", level::admin, peering_status},
      {"GET /admin/shuttle/list", level::admin, list_shuttles},
      {"POST /admin/cm/move", level::admin, move_to_shuttle},
      {"POST /admin/cm/repinall/{shuttle}", level::admin, repin_all},
      {"POST /admin/shuttle/init", level::admin, shuttle_internals},
      {"GET /shuttle/conn", level::any_key, shuttle_internals},
      {"POST /shuttle/content/create", level::any_key, shuttle_internals},
      {"POST /admin/autoretrieve/init", level::admin, register_server, 200, true},
      {"GET /admin/autoretrieve/list", level::admin, show<list_servers>},
      route{"POST /autoretrieve/heartbeat", level::anyone, heartbeat}.with_errors(
          {{errc::not_found, errors::unknown_server}}),
  };
}

} // namespace weir::api::estuary
