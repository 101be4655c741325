// IPNS names: keys, publishing and resolving.
#include "node/operations/routing/names.hpp"

#include "node/operations/routing/routing_services.hpp"

namespace weir::api::name_ops {

using routing::name_view;

void resolve_request::describe(schema::builder& f) {
  f("path", path, "An IPNS name or a DNSLink domain, with or without /ipns/ and a path below it.").required();
  f("oneStep", one_step, "Do not follow a name that points to another name.");
  f("noCache", no_cache, "Ignore cached answers.");
}

void resolution::describe(schema::builder& f) {
  f("path", path);
  f("ttl", ttl_s, "Seconds for which the answer may be cached.");
}

task<name_view> publish(const context& c, const routing::publish_name_request& q) {
  auto request = q;
  request.balanced = c.balanced;
  return c.ask(std::move(request));
}

task<name_view> get(const context& c, const get_request& q) {
  routing::get_record request{q.name, false};
  WEIR_AWAIT_RESULT(auto record, c.node->routing->ask(c, request));
  if (!record && record.error().code == errc::unreachable) { // The node itself may have one.
    request.use_cache = true;
    WEIR_AWAIT_RESULT(record, c.node->routing->ask(c, request));
  }
  if (!record)
    co_return record.error();
  co_return name_view::of(*record);
}

task<resolution> resolve(const context& c, const resolve_request& q) {
  return c.node->routing->ask(c, routing::resolve_path{q.path, !q.one_step, !q.no_cache}).map(as_view<resolution>{});
}

result<routing::routing_list<name_view>> list(const context& c, const no_request&) {
  routing::routing_list<name_view> names;
  WEIR_CHECK(c.newest()->each<ipns_record>(
      [&](const stored<ipns_record>& r) { names.items.push_back(name_view::of(r.value)); }));
  return names;
}

task<routing::routing_list<routing::key_view>> list_keys(const context& c, const list_keys_request& /* q */) {
  return c.ask(routing::list_name_keys_request{c.balanced});
}

operations table() {
  return {
      define<list>("names.list", "GET /names", allow::admin, "List the IPNS records that this node keeps published."),
      define<publish>("names.publish", "POST /names", allow::admin, "Point an IPNS name at a path.",
                      {.description = "The node renews the record until it is replaced or removed."}),
      define<resolve>("names.resolve", "GET /names/resolve", allow::reader,
                      "Resolve an IPNS name or a DNSLink domain."),
      define<get>("names.get", "GET /names/{name}", allow::reader, "Find the newest record of an IPNS name."),
      define<routing::put_name_request>("names.put", "PUT /names/{name}", allow::admin,
                                        "Store and publish an IPNS record that is already signed."),
      define<routing::remove_name_request>("names.remove", "DELETE /names/{name}", allow::admin,
                                           "Stop publishing an IPNS record.",
                                           {.description = "Peers keep their copies until those expire."}),
      define<list_keys>("names.keys.list", "GET /name-keys", allow::admin, "List the IPNS keys."),
      define<routing::create_name_key_request>("names.keys.create", "POST /name-keys", allow::admin,
                                               "Create an IPNS key.", {.status = 201}),
      define<routing::import_name_key_request>("names.keys.import", "POST /name-keys/import", allow::admin,
                                               "Import an IPNS key.", {.status = 201}),
      define<routing::export_name_key_request>("names.keys.export", "POST /name-keys/{label}/export", allow::admin,
                                               "Export the private key of an IPNS name.", {.secret = true}),
      define<routing::remove_name_key_request>(
          "names.keys.remove", "DELETE /name-keys/{label}", allow::admin,
          "Delete an IPNS key and its record. Its name can never be published again."),
  };
}

} // namespace weir::api::name_ops
