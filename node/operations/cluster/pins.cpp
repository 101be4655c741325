// The operations on cluster pins.
#include "node/operations/cluster/pin_requests.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/pinning.hpp"

namespace weir::api {

using cluster::replicated_object;

namespace cluster_pin_ops {

using pin_view = cluster::cluster_pin_view;

/// Only an adapter can parse an origin.
task<pin_view> add(const context& c, const cluster_pin_request& q) {
  if (!q.origins.empty() && c.node->cluster)
    WEIR_CHECK(new_fetch(c, q.cid, q.origins));
  return c.ask(q);
}

task<pin_view> get(const context& c, const get_cluster_pin& q) {
  WEIR_AWAIT_CHECK(after_sync(c));
  WEIR_CO_TRY(auto found, find_cluster_pin(c, *c.newest(), q.owner, q.cid));
  co_return pin_view::of(std::move(found.value));
}

result<page<pin_view>> read_pins(const context& c, const page_request& q) {
  if (!q.after.empty() && !q.after.starts_with("pin/"))
    return invalid_cursor(q.after);
  WEIR_TRY(const auto state, c.view(q.at));
  page<pin_view> found;
  auto take = [&](const replicated_object& o) {
    if (c.who.sees(o.owner))
      found.items.push_back(pin_view::of(o));
    return status{};
  };
  WEIR_CHECK(scan_page<replicated_object>(*state,
                                          {cluster::pin_prefix(c.who.admin ? owner_id{} : c.who.owner), q.after},
                                          q.limit, found, take, [](const auto& o) { return o.id.value; }));
  return found;
}

task<page<pin_view>> list(const context& c, const page_request& q) {
  WEIR_AWAIT_CHECK(after_sync(c));
  WEIR_AWAIT(auto found, read_page(c, q, true, read_pins));
  co_return found;
}

operations table() {
  return {
      define<add>("cluster.pins.add", "POST /cluster/pins", pin_writer,
                  "Pin a CID on several members of the cluster, which fetch it if need be.",
                  {.status = 201,
                   .description = "The response comes when the pin is committed. GET /cluster/status/{cid} shows the "
                                  "copies. Pinning a CID again replaces its options."}),
      define<list>("cluster.pins.list", "GET /cluster/pins", allow::account_reader,
                   "List your cluster pins. The operator sees all."),
      define<get>("cluster.pins.get", "GET /cluster/pins/{cid}", allow::account_reader, "Show a cluster pin."),
      define<cluster::cluster_unpin_request>("cluster.pins.remove", "DELETE /cluster/pins/{cid}", pin_writer,
                                             "Remove a cluster pin. Every member then deletes its copy."),
  };
}

template <class Request>
task<replicated_object> call_without_wait(context c, Request request) {
  c.has_waited_for_log = true;
  return call(c, std::move(request)).map([](pin_view view) -> replicated_object { return view; });
}

} // namespace cluster_pin_ops

task<nothing> after_sync(const context& c) {
  WEIR_CHECK(require_replication(c));
  if (c.node->cluster->leading || !hears_majority(*c.node->cluster))
    return nothing{};
  return await_revision(c, revision{UINT64_MAX});
}

task<replicated_object> add_cluster_pin(const context& c, cluster_pin_request request) {
  return cluster_pin_ops::call_without_wait(c, std::move(request));
}

task<replicated_object> remove_cluster_pin(const context& c, const owner_id& owner, const cid& root) {
  return cluster_pin_ops::call_without_wait(c, cluster::cluster_unpin_request{{root, owner}});
}

result<stored<replicated_object>> find_cluster_pin(const context& c, const records::reader& state,
                                                   const owner_id& owner, const cid& root) {
  WEIR_CHECK(require_replication(c));
  return cluster::find_pin_of(c.who, state, owner, root);
}

task<nothing> await_acknowledged(const context& c, const cluster::object_id& id) {
  const auto& cluster = *c.node->cluster;
  const cluster::await_copies request{id, static_cast<std::uint32_t>(cluster.settings.ack_replicas), slow_ask_time / 2};
  return ask_actor(c.self, slow_ask_time, cluster.replication->waiter, request);
}

} // namespace weir::api
