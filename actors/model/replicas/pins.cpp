#include "actors/model/replicas/pins.hpp"

#include "actors/model/ipfs/public_roots.hpp"

namespace weir::cluster {

namespace {

pin as_pin(const replicated_object& o) {
  return {o.owner, o.root, o.pin.recursive, o.pin.name, o.created.value, o.pin.blocks, o.size};
}

} // namespace

owner_id owner_of_pin(const object_id& id) {
  const auto start = id.value.find('/') + 1;
  return owner_id{id.value.substr(start, id.value.rfind('/') - start)};
}

std::string pin_prefix(const owner_id& owner) {
  return owner.value.empty() ? "pin/" : "pin/" + owner.value + "/";
}

status replicate_local_pin(const cluster_context& cluster, const records::reader& state, const pin& made,
                           const std::string& reason, transaction_builder& t) {
  const auto id = pin_object(made.owner, made.cid);
  WEIR_TRY(const auto before, state.find<replicated_object>(id));
  if (before && before->value.pin.recursive && !made.recursive)
    return fail(errc::precondition, "The CID is already pinned recursively. Remove that pin first.", made.cid.text());
  auto object = before ? before->value : replicated_object{.id = id, .owner = made.owner, .root = made.cid};
  object.size = made.bytes;
  object.reason = reason;
  object.pin.name = made.name;
  object.pin.expires = {};
  object.pin.recursive = made.recursive;
  object.pin.blocks = std::max<std::uint64_t>(made.blocks, 1);
  const bool belongs_in_kubo = object.pin.external && !cluster.settings.ipfs_api.empty();
  return replicate(cluster, state, object, !belongs_in_kubo, t);
}

status publish_if_verified(const records::reader& state, const replicated_object& object, unix_ms now,
                           transaction_builder& t) {
  if (!object.pin.is_public || object.pin.blocks == 0)
    return {};
  return add_public_root(state, {object.root, object.owner, {}, object.pin.recursive, now}, t);
}

status remove_pin_object(const records::reader& state, const object_id& id, const std::string& reason,
                         transaction_builder& t) {
  WEIR_TRY(const auto root, cid::parse(name_of(id)));
  WEIR_TRY(const auto published, find_public_roots(state, root));
  for (const auto& record : published)
    if (record.value.owner == owner_of_pin(id) && record.value.content.value.empty())
      remove_public_root(record, t);
  return stop_replicating(state, id, reason, t);
}

result<bool> is_clustered(const records::reader& state) {
  WEIR_TRY(const auto elected, state.find_raw(table_id::cluster_leader, records::table_of<leader>::encoded_key()));
  return elected.has_value();
}

result<pin_list> list_cluster_pins(const records::reader& state, const list_pins& wanted) {
  pin_list found;
  auto visit = [&](const stored<replicated_object>& o) {
    if (wanted.owner.value.empty() || o.value.owner == wanted.owner)
      found.push_back(as_pin(o.value));
    return found.size() < wanted.limit;
  };
  const auto after = wanted.after.empty() ? object_id{} : pin_object(wanted.after_owner, wanted.after);
  WEIR_CHECK(state.each<replicated_object>(visit, {pin_prefix(wanted.owner), after.value}));
  return found;
}

result<std::optional<pin>> find_cluster_pin(const records::reader& state, const owner_id& owner, const cid& root) {
  WEIR_TRY(const auto found, state.find<replicated_object>(pin_object(owner, root)));
  if (!found || found->value.pin.blocks == 0 || found->value.root != root)
    return std::optional<pin>{};
  return std::optional{as_pin(found->value)};
}

} // namespace weir::cluster
