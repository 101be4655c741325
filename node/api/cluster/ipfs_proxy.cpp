// ipfs-cluster's IPFS proxy: Kubo's RPC, in which the commands that pin act on the cluster.
// The other commands go to the member's Kubo daemon if it has one, and otherwise to its own implementation of the RPC.
#include "actors/model/replicas/components.hpp"
#include "adapters/cluster/forward.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/cluster/server.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/api/kubo/pin_output.hpp"
#include "node/api/kubo/server.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir::api {

namespace cluster_rest::proxying {

using cluster::replicated_object;
using cids = std::vector<cid>;

/// A bare CID is not looked up, because the cluster may not have its block yet.
task<cids> roots_of(const command& c) {
  WEIR_CHECK(require_replication(c.http));
  cids roots;
  for (const auto& argument : c.arguments)
    if (const auto root = cid::parse(argument.substr(argument.starts_with("/ipfs/") ? 6 : 0)))
      roots.push_back(*root);
  if (roots.size() == c.arguments.size())
    return roots;
  return kubo::resolve_arguments(c);
}

/// A pin of a DAG that is here is a write, and waits for its copies. Any other is a request to search the network,
/// which ipfs-cluster answers at once. A user must not learn whether a block is here.
task<nothing> add_root(const command& c, cluster_pin_request request, cid root) {
  request.cid = root;
  const bool is_write = c.http.who.admin && c.http.node->ipfs->blocks->has(root);
  WEIR_AWAIT(const auto object, add_cluster_pin(c.http, request));
  if (is_write)
    WEIR_AWAIT_CHECK(await_acknowledged(c.http, object.id));
  co_return nothing{};
}

task<nothing> pin_add(const command& c) {
  WEIR_TRY(auto request, pin_options_of(c));
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  request.mode = recursive ? request.mode : "direct";
  return kubo::change_pins(c, roots_of(c), [&c, request](const cid& root) { return add_root(c, request, root); });
}

task<nothing> pin_remove(const command& c) {
  return kubo::change_pins(c, roots_of(c), [&c](const cid& root) -> task<nothing> {
    if (!find_cluster_pin(c.http, *c.http.newest(), {}, root))
      return kubo::not_pinned();
    return remove_cluster_pin(c.http, {}, root).map([](const replicated_object&) { return nothing{}; });
  });
}

/// The old pin goes only when the new one has its copies.
task<nothing> pin_update(const command& c) {
  WEIR_CO_TRY(auto request, pin_options_of(c));
  WEIR_CO_TRY(const bool unpin, c.flag("unpin", true));
  WEIR_AWAIT(const auto roots, roots_of(c));
  request.from = roots[0];
  request.cid = roots[1];
  WEIR_AWAIT(const auto object, add_cluster_pin(c.http, request));
  if (unpin && cluster::pin_object(object.owner, roots[0]) != object.id) {
    WEIR_AWAIT_CHECK(await_acknowledged(c.http, object.id));
    WEIR_AWAIT_CHECK(remove_cluster_pin(c.http, {}, roots[0]));
  }
  co_return kubo::respond_with_pins(c, roots);
}

task<nothing> pin_list(const command& c) {
  WEIR_CO_TRY(const auto writer, kubo::pin_list_writer::of(c));
  const auto out = std::make_shared<kubo::pin_list_writer>(writer);
  auto format = [out](const records::reader&, const std::vector<replicated_object>& page) {
    std::string text;
    for (const auto& o : page)
      if (const auto type = kubo::pin_type(o.pin.recursive); out->wants(type))
        text += out->entry(o.root, type, o.pin.name);
    return text;
  };
  WEIR_AWAIT(const auto roots, roots_of(c));
  if (roots.empty())
    co_return to_result(send_pins(c, format, [out] { return out->end(); }));
  const auto state = c.http.newest();
  std::string text;
  for (const auto& root : roots) {
    const auto found = find_cluster_pin(c.http, *state, {}, root);
    if (!found)
      co_return kubo::path_not_pinned(root.text());
    text += format(*state, {found->value});
  }
  c.finish(text + out->end());
  co_return nothing{};
}

status add(const command& c) {
  WEIR_CHECK(require_replication(c.http));
  WEIR_TRY(const bool only_hash, c.flag("only-hash", false, "n"));
  if (only_hash)
    return fail(errc::unsupported, "The cluster's `add` does not support `only-hash`. Use `weir cid`.");
  WEIR_TRY(const bool pin, c.flag("pin", true));
  return add_and_pin(c, {.pin = pin});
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
      {{"pin/add", kubo::run_task<pin_add>, pin_writer, 1, many_arguments},
       {"pin/rm", kubo::run_task<pin_remove>, pin_writer, 1, many_arguments},
       {"pin/update", kubo::run_task<pin_update>, pin_writer, 2, 2},
       {"pin/ls", kubo::run_task<cluster_rest::proxying::pin_list>, allow::account_reader, 0, many_arguments},
       {"add", add, pin_writer, 0, many_arguments, kubo::body_use::stream},
       {"repo/stat", repository_statistics, allow::admin}},
      {}};
  overrides.options = "name replication replication-min replication-max user-allocations origins expire-at expire-in "
                      "pin-update meta- format";
  if (!node.options.cluster.ipfs_api.empty())
    overrides.others = {"", pass_to_daemon, allow::admin, 0, many_arguments, kubo::body_use::stream};
  return overrides;
}

http::handler ipfs_proxy_handler(services& node, const access_rules& rules) {
  return kubo_handler(node, rules, ipfs_proxy_commands(node));
}

} // namespace weir::api
