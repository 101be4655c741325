#include "node/cli/ipfs/ipfs.hpp"

#include "node/cli/patience.hpp"

namespace weir::cli {

namespace {

/// Follows a fetch until it has finished or the stream of events ends.
status follow_fetch(context& c, progress& bar, patience& node, json::value& fetch) {
  const auto id = fetch["id"].text;
  const auto path = "/fetches/" + coded(id) + query_text({{"owner", fetch["owner"].text}});
  WEIR_TRY(const auto info, c.node().get("/node"));
  WEIR_TRY(fetch, c.node().get(path));
  node.reached();
  if (fetch["finished"].i64() != 0)
    return {};
  auto on_event = [&](const std::string& event, const std::string& data) {
    const auto transaction = json::parse(event == "transaction" ? data : "{}").value_or({});
    for (const auto& e : transaction["events"].items) {
      if (e["kind"].text == "fetch.progress")
        bar.update(json::parse(e["fields"]["bytes"].text).value_or({}).u64().value_or(0),
                   e["fields"]["blocks"].text + " blocks");
      else if (e["kind"].text != "fetch.started")
        return false;
    }
    return true;
  };
  WEIR_CHECK(client{c.node()}.watch(
      "/watch" + query_text({{"from", info["revision"].string()}, {"kind", "fetch"}, {"subject", id}}), on_event));
  WEIR_TRY(fetch, c.node().get(path));
  return fetch["finished"].i64() != 0 ? status{} : fail(errc::shutting_down);
}

result<int> print_swarm_id(context& c, const api_request& request) {
  WEIR_TRY(const auto swarm, request.send(c));
  if (!swarm["enabled"].boolean())
    return fail(errc::precondition,
                "The node has no swarm. Start it with --swarm, as in --swarm /ip4/0.0.0.0/tcp/4001.");
  c.print(swarm, swarm["id"].text);
  if (c.json())
    return 0;
  for (const auto& address : swarm["addresses"].items)
    c.line(address.text);
  // Scripts read the addresses from standard output, so the rest goes to standard error.
  const auto reachability = swarm["reachability"].text;
  if (reachability == "reachable")
    c.note("Peers on the internet can dial this node.");
  else if (reachability == "unreachable")
    c.note("Peers on the internet cannot dial this node. `weir doctor` suggests what to change.");
  else if (reachability == "unknown")
    c.note("No peer on the internet has tested yet whether it can dial this node.");
  if (const auto problem = swarm["portMappingProblem"].text; !problem.empty())
    c.note("Port mapping failed. " + problem);
  return 0;
}

/// Sends a DELETE, and reports it with the argument as the member `key`.
api_output as_withdrawal(const char* key, const char* text) {
  return [key, text](context& c, const api_request& request) -> result<int> {
    WEIR_CHECK(request.send(c));
    c.json() ? c.object(one_member(key, c.argument(0))) : c.line(c.argument(0) + "  " + text);
    return 0;
  };
}

} // namespace

result<json::value> start_fetch(context& c, json::value body) {
  auto& origins = member_at(body, "origins");
  origins.type = json::value::kind::array;
  for (const auto& origin : c.given().all("origin"))
    origins.items.push_back(json_string(origin));
  WEIR_TRY(member_at(body, "public"), json::parse(c.given().has("public") ? "true" : "false"));
  return c.node().send("POST", "/fetches", body.dump());
}

result<json::value> wait_for_fetch(context& c, progress& bar, const json::value& fetch) {
  patience node{[&](const std::string& text) { bar.show(text); }};
  auto latest = fetch;
  bar.start("fetching", 0);
  for (status followed; !(followed = follow_fetch(c, bar, node, latest));)
    if (!node.try_again(followed.error()))
      return followed.error();
  if (latest["state"].text == "failed")
    return fail(errc_from_name(latest["problem"]["code"].text),
                "The fetch failed: " + latest["problem"]["message"].text, latest["cid"].text);
  bar.update(latest["bytes"].u64().value_or(0));
  bar.finish(counted(latest["blocks"].u64().value_or(0), "block"));
  return latest;
}

status publish_cid(context& c, const std::string& cid_text, const std::string& content) {
  json::value body;
  member_at(body, "cid") = json_string(cid_text);
  member_at(body, "content") = json_string(content);
  auto made = c.node().send("POST", "/public-roots", body.dump());
  if (made)
    return {};
  made.error().message = "It is stored, but not public yet. Run `weir public add CID`. " + made.error().message;
  return made.error();
}

std::vector<command> ipfs_commands() {
  const std::string peer = "/ip4/192.0.2.1/tcp/4001/p2p/12D3Koo…";
  return {
      api_command("swarm id", "swarm.id", "", print_swarm_id)
          .with_summary("Show the node's peer id, its addresses, and whether peers can reach it. Operator only."),
      api_command("swarm peers", "swarm.peers", "",
                  as_table({{"PEER", "{id}"},
                            {"ADDRESS", "{address}"},
                            {"SENT", "{bytesSent:size}"},
                            {"RECEIVED", "{bytesReceived:size}"},
                            {"AGENT", "{agent}"}})),
      api_command("swarm connect ADDRESS", "swarm.connect", peer, as_line("{id}  connected")),
      api_command("swarm disconnect PEER", "swarm.disconnect", "12D3Koo…", as_withdrawal("id", "disconnected")),
      api_command("peering add ADDRESS", "peering.add", peer, as_line("{0}  added")),
      api_command("peering rm PEER", "peering.remove", "12D3Koo…", as_withdrawal("id", "removed")),
      api_command("peering ls", "peering.list", "",
                  as_table({{"PEER", "{id}"},
                            {"CONNECTED", "{connected:yesno}"},
                            {"ADDRESSES", "{addresses:list}"},
                            {"PROBLEM", "{problem}"}})),
      api_command("peering start", "peering.start", "", as_line("peering started")),
      api_command("peering stop", "peering.stop", "", as_line("peering stopped")),
      api_command("public add CID", "public.add", "photos", as_line("{cid}  public")),
      api_command("public ls", "public.list", "",
                  as_table({{"CID", "{cid}"}, {"OWNER", "{owner}"}, {"CONTENT", "{content}"}})),
      api_command("public rm CID", "public.remove", "photos", as_withdrawal("cid", "withdrawn")),
  };
}

} // namespace weir::cli
