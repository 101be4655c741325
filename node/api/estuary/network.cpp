// Peers, peering, shuttles and autoretrieve servers.
#include "actors/accounts/tables.hpp"
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"
#include "node/api/estuary/request.hpp"
#include "node/api/estuary/shuttles.hpp"
#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

namespace network_api {

using accounts::retrieval_server;

constexpr std::size_t max_peers = 100;

json::value peer_json(const std::string& id, const std::vector<std::string>& addresses) {
  return json::object({{"ID", id}, {"Addrs", json::array_of(addresses)}});
}

status peers(const request& r, const answer& done) {
  return invoke(r.as_operator(), "swarm.peers", {}, done, [](const json::value& page) {
    auto ids = json::array();
    for (const auto& peer : page["items"].items)
      ids.items.push_back(peer["id"]);
    return ids;
  });
}

status addresses(const request& r, const answer& done) {
  WEIR_TRY(const auto self, own_peer::of(*r.node));
  done(json::object({{"id", self.id}, {"addresses", json::array_of(self.listen_addresses())}}));
  return {};
}

status list_peering(const request& r, const answer& done) {
  return invoke(r, "peering.list", {}, done, [](const json::value& peering) {
    auto list = json::array();
    for (const auto& peer : peering["items"].items) {
      auto dialed = json::array();
      for (const auto& address : peer["addresses"].items)
        dialed.items.push_back(json::scalar(address.text.substr(0, address.text.rfind("/p2p/"))));
      list.items.push_back(json::object({{"ID", peer["id"]}, {"Addrs", dialed}, {"Connected", peer["connected"]}}));
    }
    return list;
  });
}

/// Runs the operation once for each value of its field, and then replies with `message` and the request's list.
status for_each_peer(const request& r, const char* operation, const char* field, std::vector<std::string> values,
                     const char* message, const answer& done) {
  if (values.empty()) {
    done(json::object({{"message", message}, {"peers", r.body}}));
    return {};
  }
  const auto arguments = json::object({{field, values.back()}});
  values.pop_back();
  return invoke(r, operation, arguments,
                done.after<json::value>([r, operation, field, values, message, done](const json::value&) {
                  return for_each_peer(r, operation, field, values, message, done);
                }));
}

status check_peer_list(const request& r) {
  if (!r.body.is_array() || r.body.items.size() > max_peers)
    return fail(errc::invalid_argument, "The body must be a list of at most 100 peers.");
  return {};
}

status add_peering(const request& r, const answer& done) {
  WEIR_CHECK(check_peer_list(r));
  std::vector<std::string> dialed;
  for (const auto& peer : r.body.items) {
    if (peer["Addrs"].items.empty() || peer["Addrs"].items.size() > max_peers)
      return fail(errc::invalid_argument, "Each peer must have an `ID` and 1 to 100 `Addrs`.");
    for (const auto& address : peer["Addrs"].items)
      WEIR_CHECK(libp2p::peer_info::parse(dialed.emplace_back(address.string() + "/p2p/" + peer["ID"].string())));
  }
  return for_each_peer(r, "peering.add", "address", dialed, "Added the following Peers on Peering", done);
}

status remove_peering(const request& r, const answer& done) {
  WEIR_CHECK(check_peer_list(r));
  std::vector<std::string> ids;
  for (const auto& id : r.body.items)
    WEIR_CHECK(libp2p::peer_id::parse(ids.emplace_back(id.string())));
  return for_each_peer(r, "peering.remove", "id", ids, "Removed the following Peers from Peering", done);
}

template <bool Running>
status run_peering(const request& r, const answer& done) {
  return invoke(r, Running ? "peering.start" : "peering.stop", {},
                done.with<json::value>(json::object({{"message", Running ? "Peering Started." : "Peering Stopped."}})));
}

status peering_status(const request& r, const answer& done) {
  return invoke(r, "peering.list", {}, done, [](const json::value& peering) {
    return json::object({{"state", peering["running"].boolean() ? "running" : "stopped"}});
  });
}

status list_shuttles(const request& r, const answer& done) {
  WEIR_TRY(const auto members, core_members(*r.node));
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
  done(list);
  return {};
}

status shuttle_internals(const request&, const answer&) {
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

status store_server(const request& r, const retrieval_server& server, const json::value& shown, const answer& done) {
  return r.commit(done.with<nothing>(shown), [server](const records::reader&, nothing&) -> result<transaction_builder> {
    transaction_builder t;
    t.put(server);
    return t;
  });
}

status register_server(const request& r, const answer& done) {
  auto store = [r, done](const std::string& text) -> status {
    WEIR_TRY(const auto form, http::query::parse(text));
    const auto key = base64_decode(form.get("pubKey").value_or(""));
    if (!key || key->empty())
      return fail(errc::invalid_argument, "The form must have `pubKey`, a libp2p public key in base64.");
    const auto token = "SECRET" + make_uuid() + "SECRET";
    retrieval_server server{token_hash(token), "AUTORETRIEVE" + make_uuid() + "HANDLE",
                            libp2p::peer_id::of_encoded_key(*key).text()};
    for (auto rest = form.get("addresses").value_or(""); !rest.empty();) {
      const auto whole = rest.substr(0, rest.find(','));
      rest.remove_prefix(std::min(rest.size(), whole.size() + 1));
      const auto& address = server.addresses.emplace_back(whole.substr(0, whole.rfind("/p2p/")));
      WEIR_CHECK(libp2p::peer_info::parse(address + "/p2p/" + server.peer));
    }
    auto shown = server_json(server);
    set(shown, "token", token);
    return store_server(r, server, shown, done);
  };
  r.x->read_all(16 << 10, done.after<std::string>(store));
  return {};
}

result<json::value> list_servers(const request&, const records::reader& state) {
  auto list = json::array();
  WEIR_CHECK(
      state.each<retrieval_server>([&](const auto& server) { list.items.push_back(server_json(server.value)); }));
  return list;
}

status heartbeat(const request& r, const answer& done) {
  WEIR_TRY(auto server, r.newest()->find<retrieval_server>(token_hash(bearer_of(r.x->request()))));
  if (!server)
    return refusal(errc::unauthenticated, "ERR_NOT_AUTHORIZED", "Send the token of a registered autoretrieve server.");
  server->value.last_seen = r.node->clock();
  return store_server(r, server->value, server_json(server->value), done);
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
      {"POST /admin/peering/start", level::admin, run_peering<true>},
      {"POST /admin/peering/stop", level::admin, run_peering<false>},
      {"GET /admin/peering/status", level::admin, peering_status},
      {"GET /admin/shuttle/list", level::admin, list_shuttles},
      {"POST /admin/shuttle/init /admin/cm/move /admin/cm/repinall/{shuttle}", level::admin, shuttle_internals},
      {"GET /shuttle/conn", level::any_key, shuttle_internals},
      {"POST /shuttle/content/create", level::any_key, shuttle_internals},
      {"POST /admin/autoretrieve/init", level::admin, register_server, 200, true},
      {"GET /admin/autoretrieve/list", level::admin, show<list_servers>},
      {"POST /autoretrieve/heartbeat", level::anyone, heartbeat},
  };
}

} // namespace weir::api::estuary
