// The operations on cluster pins.
#include "node/operations/cluster/pin_requests.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::cluster_pin_ops {

using cluster::replicated_object;

struct pin_view : replicated_object {
  std::string mode;
  std::int64_t min = 0, max = 0;
  schema::map<std::string> metadata;

  static pin_view of(const replicated_object& o) {
    pin_view view{
        o, o.pin.recursive ? "recursive" : "direct", shown_copies(o.min_copies), shown_copies(o.max_copies), {}};
    for (const auto& entry : cluster::metadata_of(o))
      view.metadata.emplace_back(entry.name, entry.value);
    return view;
  }
  void describe(schema::builder& f) {
    f.named("ClusterPin");
    f("cid", root);
    f("name", pin.name);
    f("mode", mode).one_of("recursive direct");
    f("owner", owner);
    f("replicationMin", min, "-1 means every member.");
    f("replicationMax", max);
    f("allocations", allocations, "The members that should hold a copy.");
    f("master", master, "The member that repairs and rebalances the pin.");
    f("members", preferred, "The preferred members.");
    f("blocks", pin.blocks, "0 until a member has the DAG.");
    f("bytes", size);
    f("metadata", metadata);
    f("origins", pin.origins);
    f("from", pin.update_of, "The pin that this one updates.");
    f("created", created);
    f("expires", pin.expires, "0 means never.");
  }
};

status add(const context& c, const cluster_pin_request& q, const reply<pin_view>& done) {
  return add_cluster_pin(c, q, done.from<replicated_object>(pin_view::of));
}

struct pin_reference {
  weir::cid cid;
  owner_id owner;
  void describe(schema::builder& f) {
    f("cid", cid, "The pinned CID.").required();
    f("owner", owner, "The pin belongs to this owner. Operator only.").in_query();
  }
};

status get(const context& c, const pin_reference& q, const reply<pin_view>& done) {
  return after_sync(c, done, [c, q, done]() -> status {
    WEIR_TRY(const auto found, find_cluster_pin(c, *c.newest(), q.owner, q.cid));
    done(pin_view::of(found.value));
    return {};
  });
}

status remove(const context& c, const pin_reference& q, const reply<pin_view>& done) {
  return remove_cluster_pin(c, q.owner, q.cid, done.from<replicated_object>(pin_view::of));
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

status list(const context& c, const page_request& q, const reply<page<pin_view>>& done) {
  return after_sync(c, done, [c, q, done] { return read_page(c, q, done, true, read_pins); });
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
      define<remove>("cluster.pins.remove", "DELETE /cluster/pins/{cid}", pin_writer,
                     "Remove a cluster pin. Every member then deletes its copy."),
  };
}

} // namespace weir::api::cluster_pin_ops
