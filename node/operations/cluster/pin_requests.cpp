#include "node/operations/cluster/pin_requests.hpp"

#include "actors/cluster/replication/components.hpp"
#include "actors/content/content.hpp"
#include "actors/support/request.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/pinning.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir::api {

using cluster::replicated_object;

namespace pin_checks {

constexpr std::size_t max_name = 1024, max_metadata_entries = 64, max_metadata_bytes = 16 << 10;
constexpr std::size_t max_pins_per_user = 10'000;
constexpr std::int64_t max_copies = 100;

result<std::uint32_t> copies_of(std::int64_t number) {
  if (number < -1 || number > max_copies)
    return fail(errc::invalid_argument, "A number of copies must be between 1 and 100, or -1 for every member.",
                std::to_string(number));
  return number == -1 ? cluster::every_member : static_cast<std::uint32_t>(number);
}

status read_copies(const cluster_pin_request& q, replicated_object& object) {
  WEIR_TRY(object.min_copies, copies_of(q.min_copies != 0 ? q.min_copies : q.replication));
  WEIR_TRY(object.max_copies, copies_of(q.max_copies != 0 ? q.max_copies : q.replication));
  if (object.max_copies != 0 && object.min_copies > object.max_copies)
    return fail(errc::invalid_argument, "The minimum number of copies is above the maximum.",
                std::to_string(shown_copies(object.min_copies)), std::to_string(object.max_copies));
  return {};
}

status read_labels(const cluster_pin_request& q, cluster::pin_options& pin) {
  if (q.name.size() > max_name)
    return fail(errc::too_large, "The name of a pin is too long.", {}, std::to_string(max_name) + " bytes");
  pin.name = q.name;
  std::size_t bytes = 0;
  for (const auto& [name, value] : q.metadata) {
    if (name.empty() || std::ranges::count(pin.metadata, name, &cluster::named_value::name) > 0)
      return fail(errc::invalid_argument, "Each key of a pin's metadata must be given once and not be empty.", name);
    bytes += name.size() + value.size();
    pin.metadata.push_back({name, value});
    if (pin.metadata.size() > max_metadata_entries || bytes > max_metadata_bytes)
      return fail(errc::too_large, "The pin has too much metadata.", {}, "64 keys and 16 KiB");
  }
  return {};
}

/// Checks all that does not depend on the records.
result<replicated_object> object_of(const context& c, const cluster_pin_request& q) {
  replicated_object object{.id = cluster::pin_object(c.who.owner, q.cid), .owner = c.who.owner, .root = q.cid};
  auto& pin = object.pin;
  WEIR_CHECK(read_copies(q, object));
  WEIR_CHECK(read_labels(q, pin));
  pin.recursive = q.mode != "direct";
  // A pin lets its owner read below its root, and a single block may link to another owner's data.
  if (!pin.recursive && !c.who.admin)
    return fail(errc::forbidden, "Only the operator can make a direct cluster pin.");
  const auto now = c.node->clock().value;
  if (q.expires != 0 && q.expires_in != 0)
    return fail(errc::invalid_argument, "A pin takes either a time of expiry or a duration, not both.");
  constexpr std::uint64_t max_seconds = 200ULL * 365 * 86'400;
  pin.expires.value =
      q.expires_in != 0 ? now + static_cast<std::int64_t>(std::min(q.expires_in, max_seconds)) * 1000 : q.expires;
  if (pin.expires.value != 0 && pin.expires.value <= now)
    return fail(errc::invalid_argument, "The time of expiry has passed.");
  if (!q.origins.empty()) {
    WEIR_TRY(const auto checked, new_fetch(c, q.cid, q.origins));
    pin.origins = checked.origins;
  }
  pin.is_public = q.is_public;
  pin.by_operator = c.who.admin;
  pin.external = c.who.owner == cluster::external_pin_owner && !c.node->cluster->settings.ipfs_api.empty();
  pin.update_of = q.from;
  object.reason = "it was pinned";
  // For a user the allocation must not tell whether the node has another owner's block.
  if (!c.who.admin || c.node->ipfs->blocks->has(q.cid))
    object.allocations = {c.node->cluster->self};
  return object;
}

status choose_members(const records::reader& state, const std::vector<std::string>& names, replicated_object& object) {
  const bool has_minimum = object.min_copies > 1 && object.min_copies != cluster::every_member;
  if (names.empty() && !has_minimum)
    return {};
  WEIR_TRY(const auto members, state.list<cluster::member>());
  if (has_minimum && object.min_copies > members.size())
    return fail(errc::precondition, "The cluster has fewer members than the pin needs copies.",
                std::to_string(object.min_copies), std::to_string(members.size()));
  for (const auto& name : names) {
    const auto found =
        std::ranges::find_if(members, [&](const auto& m) { return m.value.id == name || m.value.name == name; });
    if (found == members.end())
      return no_such("member", name);
    if (std::ranges::count(object.preferred, found->value.id) == 0)
      object.preferred.push_back(found->value.id);
  }
  return {};
}

/// The new version of a DAG goes to the members that have the old one, so only the difference is fetched.
void inherit(const replicated_object& old, replicated_object& object) {
  if (object.min_copies == 0 && object.max_copies == 0 && !cluster::has_default_copies(old)) {
    object.min_copies = old.min_copies;
    object.max_copies = old.max_copies;
  }
  auto& pin = object.pin;
  pin.name = pin.name.empty() ? old.pin.name : pin.name;
  pin.metadata = pin.metadata.empty() ? cluster::metadata_of(old) : pin.metadata;
  pin.expires = pin.expires.value == 0 ? old.pin.expires : pin.expires;
  pin.is_public = pin.is_public || old.pin.is_public;
  object.preferred = object.preferred.empty() ? old.allocations : object.preferred;
  object.reason = "it updates " + old.root.text();
}

status check_user_may_pin(const records::reader& state, const owner_id& owner, transaction_builder& t) {
  WEIR_TRY(const auto account, state.find<accounts::user>(owner));
  if (account && (account->value.deleting || account->value.deleted))
    return fail(errc::forbidden, "The owner's account was deleted.", owner.value);
  if (account)
    t.must_be_unchanged(*account);
  std::size_t count = 0;
  WEIR_CHECK(state.scan_raw(table_id::replicated_objects, {cluster::pin_prefix(owner), {}},
                            [&](std::string_view, std::string_view, revision) { return ++count < max_pins_per_user; }));
  if (count >= max_pins_per_user)
    return fail(errc::too_large, "You have too many pins. Remove some, or pin a folder that contains them.", {},
                std::to_string(max_pins_per_user));
  return {};
}

status take_over(const replicated_object& before, replicated_object& object) {
  if (before.pin.recursive && !object.pin.recursive)
    return fail(errc::precondition, "The CID is already pinned recursively. Remove that pin first.",
                before.root.text());
  object.root = before.root;
  object.pin.external = before.pin.external;
  object.reason = "its options changed";
  if (before.pin.recursive == object.pin.recursive) {
    object.size = before.size;
    object.pin.blocks = before.pin.blocks;
  }
  return {};
}

} // namespace pin_checks

void cluster_pin_request::describe(schema::builder& f) {
  f("cid", cid, "The root of the DAG.").required();
  f("name", name, "A label for the pin.");
  f("mode", mode, "Pin the whole DAG (the default), or only this block. Direct is for the operator only.")
      .one_of("recursive direct");
  f("replication", replication, "The number of copies, or -1 for one on every member. The default is the node's.");
  f("replicationMin", min_copies, "Repair starts when there are fewer copies.");
  f("replicationMax", max_copies, "The number of copies to make.");
  f("expires", expires, "Remove the pin at this time.").in(schema::unit::time_ms);
  f("expiresIn", expires_in, "Remove the pin after this time.").in(schema::unit::seconds);
  f("metadata", metadata, "Your own keys and values.");
  f("members", members, "Names or ids of members that get a copy first.").at_most(pin_checks::max_copies);
  f("origins", origins, "Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.")
      .at_most(max_origins);
  f("public", is_public, "Serve the DAG to every peer once it is complete.");
  f("from", from, "Take over the options and members of this pin, so that only the difference is fetched.");
}

status require_replication(const context& c) {
  if (c.node->cluster && c.node->cluster->replication)
    return {};
  return fail(errc::precondition, "This node is not a member of a cluster. Start it with --cluster or --join.");
}

bool hears_majority(const cluster::cluster_context& cluster) {
  const auto reports = components_of(cluster).reports();
  const auto heard = std::ranges::count_if(*reports, [](const auto& entry) { return entry.second.responsive; });
  return 2 * heard > std::ssize(*reports);
}

status after_sync(const context& c, const completion& done, const std::function<status()>& next) {
  WEIR_CHECK(require_replication(c));
  if (c.node->cluster->leading || !hears_majority(*c.node->cluster))
    return next();
  await_revision(c, revision{UINT64_MAX}, [done, next] {
    if (const auto started = next(); !started)
      done(started.error());
  });
  return {};
}

result<stored<replicated_object>> find_cluster_pin(const context& c, const records::reader& state,
                                                   const owner_id& owner, const cid& root) {
  WEIR_CHECK(require_replication(c));
  WEIR_TRY(auto found, state.find<replicated_object>(
                           cluster::pin_object(c.who.admin && !owner.value.empty() ? owner : c.who.owner, root)));
  if (!found)
    return no_such("cluster pin", root.text());
  return *std::move(found);
}

status add_cluster_pin(const context& c, const cluster_pin_request& request, const reply<replicated_object>& done) {
  using namespace pin_checks;
  WEIR_CHECK(require_replication(c));
  WEIR_TRY(auto wanted, object_of(c, request));
  auto build = [c, wanted = std::move(wanted), names = request.members](
                   const records::reader& newest, replicated_object& made) -> result<transaction_builder> {
    transaction_builder t;
    auto object = wanted;
    WEIR_CHECK(choose_members(newest, names, object));
    if (!object.pin.update_of.empty()) {
      WEIR_TRY(const auto old, find_cluster_pin(c, newest, {}, object.pin.update_of));
      inherit(old.value, object);
    }
    WEIR_TRY(const auto before, newest.find<replicated_object>(object.id));
    if (before)
      WEIR_CHECK(take_over(before->value, object));
    else if (!c.who.admin)
      WEIR_CHECK(check_user_may_pin(newest, object.owner, t));
    WEIR_CHECK(cluster::replicate(*c.node->cluster, newest, object, false, t));
    WEIR_TRY(made, records::decode<replicated_object>(t.look().mutations.front().value.value_or("")));
    WEIR_CHECK(cluster::publish_if_verified(newest, made, c.node->clock(), t));
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

status remove_cluster_pin(const context& c, const owner_id& owner, const cid& root,
                          const reply<replicated_object>& done) {
  WEIR_TRY(const auto found, find_cluster_pin(c, *c.newest(), owner, root));
  WEIR_CHECK(check_not_kept(*c.newest(), found.value.owner, found.value.root,
                            "Disable hot storage instead: `weir ffs push CID --set hot.enabled=false --override`."));
  auto build = [object = found.value](const records::reader& newest,
                                      replicated_object& removed) -> result<transaction_builder> {
    transaction_builder t;
    removed = object;
    WEIR_CHECK(cluster::remove_pin_object(newest, object.id, "it was unpinned", t));
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

status await_acknowledged(const context& c, const cluster::object_id& id, const reply<nothing>& done) {
  const auto& cluster = *c.node->cluster;
  const cluster::await_copies request{id, static_cast<std::uint32_t>(cluster.settings.ack_replicas), slow_ask_time / 2};
  request_by(
      c.self, cluster.replication->waiter, slow_ask_time, [done](nothing) { done(nothing{}); },
      [done](const caf::error& e) { done(from_caf(e)); }, request);
  return {};
}

status recover_objects(const context& c, const std::vector<cluster::object_id>& ids, bool only_here,
                       const reply<nothing>& done) {
  const auto& cluster = *c.node->cluster;
  WEIR_TRY(const auto members, c.newest()->list<cluster::member>());
  auto waiting = std::make_shared<std::size_t>(1);
  auto answered = [waiting, done] {
    if (--*waiting == 0)
      done(nothing{});
  };
  for (const auto& m : members)
    for (const auto& id : ids)
      if (only_here ? m.value.id == cluster.self : is_responsive(cluster, m.value.id)) {
        ++*waiting;
        request_by(
            c.self, cluster.peers, ask_time, [answered](const cluster::peer_reply&) { answered(); },
            [answered](const caf::error&) { answered(); },
            cluster::peer_call{m.value.id, cluster::recover_method, id.value, ask_time / 2});
      }
  answered();
  return {};
}

} // namespace weir::api
