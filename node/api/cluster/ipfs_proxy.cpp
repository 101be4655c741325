// ipfs-cluster's IPFS proxy: Kubo's RPC, in which the commands that pin act on the cluster.
// The other commands go to the member's Kubo daemon if it has one, and otherwise to its own implementation of the RPC.
#include "actors/cluster/replication/components.hpp"
#include "adapters/cluster/forward.hpp"
#include "adapters/json/writer.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/cluster/server.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/api/kubo/server.hpp"

namespace weir::api {

namespace cluster_rest::proxying {

using cluster::replicated_object;
using cids = std::vector<cid>;
using pin_step = std::function<status(const cid&, const reply<replicated_object>&)>;

/// A bare CID is not looked up, because the cluster may not have its block yet.
status with_roots(const command& c, const std::function<status(const cids&)>& next) {
  cids roots;
  for (const auto& argument : c.arguments)
    if (const auto root = cid::parse(argument.substr(argument.starts_with("/ipfs/") ? 6 : 0)))
      roots.push_back(*root);
  return after_sync(c.http, c.then<nothing>([](nothing) { return status{}; }), [c, roots, next] {
    return roots.size() == c.arguments.size() ? next(roots) : kubo::resolve_arguments(c, next);
  });
}

status respond_with_pins(const command& c, const cids& roots) {
  std::vector<std::string> texts;
  std::ranges::transform(roots, std::back_inserter(texts), c.encode);
  c.finish(json::object({{"Pins", json::array_of(texts)}}));
  return {};
}

status for_each_root(const command& c, const pin_step& step) {
  return with_roots(c, [c, step](const cids& roots) {
    auto one = [c, step, roots](std::size_t index, const command::continuation& next) {
      return step(roots[index], c.then<replicated_object>([next](const replicated_object&) { return next(); }));
    };
    return c.for_each(roots.size(), one, [c, roots] { return respond_with_pins(c, roots); });
  });
}

status pin_add(const command& c) {
  WEIR_TRY(auto request, pin_options_of(c));
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  request.mode = recursive ? request.mode : "direct";
  return for_each_root(c, [c, request](const cid& root, const reply<replicated_object>& done) mutable {
    request.cid = root;
    return add_cluster_pin(c.http, request, done);
  });
}

status pin_remove(const command& c) {
  return for_each_root(c, [c](const cid& root, const reply<replicated_object>& done) -> status {
    if (!find_cluster_pin(c.http, *c.http.newest(), {}, root))
      return fail(errc::not_found, "not pinned or pinned indirectly"); // clients look for Kubo's words
    return remove_cluster_pin(c.http, {}, root, done);
  });
}

/// The old pin goes only when the new one has its copies.
status pin_update(const command& c) {
  WEIR_TRY(auto request, pin_options_of(c));
  WEIR_TRY(const bool unpin, c.flag("unpin", true));
  return with_roots(c, [c, request, unpin](const cids& roots) mutable {
    request.from = roots[0];
    request.cid = roots[1];
    auto respond = [c, roots](const replicated_object&) { return respond_with_pins(c, roots); };
    auto remove_old = [c, roots, respond](nothing) {
      return remove_cluster_pin(c.http, {}, roots[0], c.then<replicated_object>(respond));
    };
    auto added = [c, roots, unpin, respond, remove_old](const replicated_object& o) {
      const bool same = cluster::pin_object(o.owner, roots[0]) == o.id;
      return unpin && !same ? await_acknowledged(c.http, o.id, c.then<nothing>(remove_old)) : respond(o);
    };
    return add_cluster_pin(c.http, request, c.then<replicated_object>(added));
  });
}

status pin_list(const command& c) {
  WEIR_TRY(const bool stream, c.flag("stream", false, "s"));
  const auto started = std::make_shared<bool>(false);
  auto format = [stream, started, encode = c.encode, type = c.option("type", "t").value_or("all")](
                    const records::reader&, const std::vector<replicated_object>& page) -> result<std::string> {
    std::string text;
    for (const auto& o : page) {
      const std::string mode = o.pin.recursive ? "recursive" : "direct";
      if (type != "all" && type != mode)
        continue;
      if (stream)
        text += kubo::json_line(json::object({{"Cid", encode(o.root)}, {"Type", mode}, {"Name", o.pin.name}}));
      else
        text += (std::exchange(*started, true) ? "," : R"({"Keys":{)") + json::quoted(encode(o.root)) + ":"
                + json::object({{"Type", mode}, {"Name", o.pin.name}}).dump();
    }
    return text;
  };
  auto suffix = [stream, started]() -> std::string { return stream ? "" : *started ? "}}\n" : "{\"Keys\":{}}\n"; };
  return with_roots(c, [c, format, suffix](const cids& roots) -> status {
    if (roots.empty())
      return send_pins(c, format, suffix);
    const auto state = c.http.newest();
    std::vector<replicated_object> found;
    for (const auto& root : roots) {
      const auto one = find_cluster_pin(c.http, *state, {}, root);
      if (!one)
        return fail(errc::not_found, "path '" + root.text() + "' is not pinned");
      found.push_back(one->value);
    }
    WEIR_TRY(const auto text, format(*state, found));
    c.finish(text + suffix());
    return {};
  });
}

status add(const command& c) {
  WEIR_CHECK(require_replication(c.http));
  WEIR_TRY(const bool only_hash, c.flag("only-hash", false, "n"));
  if (only_hash)
    return fail(errc::unsupported, "The cluster's `add` does not support `only-hash`. Use `weir cid`.");
  WEIR_TRY(const bool pin, c.flag("pin", true));
  return add_and_pin(c, pin, [](const std::string& lines) { return lines; });
}

status repository_statistics(const command& c) {
  WEIR_CHECK(require_replication(c.http));
  std::uint64_t used = 0, free = 0;
  const auto reports = cluster::components_of(*c.http.node->cluster).reports();
  for (const auto& [id, report] : *reports) {
    used += report.number(cluster::metrics::repo_size);
    free += report.number(cluster::metrics::free_space);
  }
  c.finish(json::object({{"RepoSize", used}, {"StorageMax", used + free}}));
  return {};
}

/// The daemon knows no users, so only the operator gets through.
status pass_to_daemon(const command& c) {
  auto fields = c.http.x->request().fields;
  for (const auto* name : {"Authorization", "Cookie", "Host", "Origin", "Referer"})
    fields.remove(name);
  auto done = [c](const status& outcome, bool /*may_repeat*/) {
    if (!outcome && !c.http.x->begun())
      c.fail(outcome.error(), 502);
  };
  auto url = c.http.node->options.cluster.ipfs_api;
  url.resize(url.find_last_not_of('/') + 1);
  http::forward(*c.http.node->http_client, c.http.x, {url, fields, {}, done});
  return {};
}

} // namespace cluster_rest::proxying

kubo::command_overrides ipfs_proxy_commands(const services& node) {
  using namespace cluster_rest::proxying;
  using kubo::many_arguments;
  kubo::command_overrides overrides{
      {{"pin/add", pin_add, pin_writer, 1, many_arguments},
       {"pin/rm", pin_remove, pin_writer, 1, many_arguments},
       {"pin/update", pin_update, pin_writer, 2, 2},
       {"pin/ls", cluster_rest::proxying::pin_list, allow::account_reader, 0, many_arguments},
       {"add", add, pin_writer, 0, many_arguments, kubo::body_use::stream},
       {"repo/stat", repository_statistics, allow::admin}},
      {}};
  if (!node.options.cluster.ipfs_api.empty())
    overrides.others = {"", pass_to_daemon, allow::admin, 0, many_arguments, kubo::body_use::stream};
  return overrides;
}

http::handler ipfs_proxy_handler(services& node, const access_rules& rules) {
  return kubo_handler(node, rules, ipfs_proxy_commands(node));
}

} // namespace weir::api
