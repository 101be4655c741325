#include "actors/ipfs/routing/name_requests.hpp"

namespace weir::routing {

name_view name_view::of(const ipns_record& r) {
  return {r.name, r.value, r.sequence, r.expires, r.ttl_s, r.lifetime_s > 0, {r.data}, {}};
}

void name_view::describe(schema::builder& f) {
  f.named("IpnsRecord");
  f("name", name);
  f("value", value, "The path that the name points to.");
  f("sequence", sequence);
  f("expires", expires);
  f("ttl", ttl_s, "Seconds for which a resolver may cache the record.");
  f("renewed", renewed, "Whether this node signs the record again before it expires.");
  f("record", record, "The signed record.");
  f("peers", peers, "After publishing: the DHT peers and HTTP routers that accepted the record.").omit_empty();
}

void key_view::describe(schema::builder& f) {
  f.named("IpnsKey");
  f("label", label);
  f("name", name, "The IPNS name that the key signs.");
}

void publish_name_request::describe(schema::builder& f) {
  constexpr std::int64_t max_lifetime_s = std::int64_t{10} * 365 * 24 * 3600;
  f("path", path, "A CID, or a path in /ipfs or /ipns.").required();
  f("key", key, "The label or name of the key. The default is self, the node's own.");
  f("lifetime", lifetime_s, "How long each record is valid, 48h by default.")
      .in(schema::unit::seconds)
      .range(2, max_lifetime_s);
  f("ttl", ttl_s, "How long resolvers may cache it, 5m by default.").in(schema::unit::seconds).range(0, max_lifetime_s);
  f("sequence", sequence, "The sequence number. The default is the one after the highest that the node or a peer has.");
}

void put_name_request::describe(schema::builder& f) {
  name_reference::describe(f);
  f("record", record, "The signed record.").required();
}

void import_name_key_request::describe(schema::builder& f) {
  key_reference::describe(f);
  f("secret", secret, "The Ed25519 private key, in the default format of `ipfs key export`.").required();
}

void exported_name_key::describe(schema::builder& f) {
  f("label", label);
  f("name", name, "The IPNS name that the key signs.");
  f("secret", secret, "The private key, in the default format of `ipfs key export`.");
}

} // namespace weir::routing
