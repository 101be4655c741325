#include "actors/cluster/pins/cluster_pin_service.hpp"

#include "actors/cluster/pins/content_moves.hpp"
#include "actors/cluster/pins/pin_requests.hpp"
#include "actors/model/accounts/tables.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/support/service/commit_batcher.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster {

namespace pin_rules {

constexpr std::size_t max_name = 1024, max_metadata_entries = 64, max_metadata_bytes = 16 << 10;
constexpr std::size_t max_pins_per_user = 10'000, max_counted_users = 1000, pins_per_removal = 128;
constexpr std::chrono::seconds recover_timeout{30};

result<std::uint32_t> copies_of(std::int64_t number) {
  if (number < -1 || number > max_pin_copies)
    return fail(errc::invalid_argument, "A number of copies must be between 1 and 100, or -1 for every member.",
                std::to_string(number));
  return number == -1 ? every_member : static_cast<std::uint32_t>(number);
}

status read_copies(const cluster_pin_request& q, replicated_object& object) {
  WEIR_TRY(object.min_copies, copies_of(q.min_copies != 0 ? q.min_copies : q.replication));
  WEIR_TRY(object.max_copies, copies_of(q.max_copies != 0 ? q.max_copies : q.replication));
  if (object.max_copies != 0 && object.min_copies > object.max_copies)
    return fail(errc::invalid_argument, "The minimum number of copies is above the maximum.",
                std::to_string(shown_copies(object.min_copies)), std::to_string(object.max_copies));
  return {};
}

status read_labels(const cluster_pin_request& q, pin_options& pin) {
  if (q.name.size() > max_name)
    return fail(errc::too_large, "The name of a pin is too long.", {}, std::to_string(max_name) + " bytes");
  pin.name = q.name;
  std::size_t bytes = 0;
  for (const auto& [name, value] : q.metadata) {
    if (name.empty() || std::ranges::count(pin.metadata, name, &named_value::name) > 0)
      return fail(errc::invalid_argument, "Each key of a pin's metadata must be given once and not be empty.", name);
    bytes += name.size() + value.size();
    pin.metadata.push_back({name, value});
    if (pin.metadata.size() > max_metadata_entries || bytes > max_metadata_bytes)
      return fail(errc::too_large, "The pin has too much metadata.", {}, "64 keys and 16 KiB");
  }
  return {};
}

/// Checks all that does not depend on the records.
result<replicated_object> object_of(const request_context& c, block_store& blocks, const cluster_pin_request& q) {
  replicated_object object{.id = pin_object(c.who.owner, q.cid), .owner = c.who.owner, .root = q.cid};
  auto& pin = object.pin;
  WEIR_CHECK(read_copies(q, object));
  WEIR_CHECK(read_labels(q, pin));
  pin.recursive = q.mode != "direct";
  // A pin lets its owner read below its root, and a single block may link to another owner's data.
  if (!pin.recursive && !c.who.admin)
    return fail(errc::forbidden, "Only the operator can make a direct cluster pin.");
  const auto now = c.now().value;
  if (q.expires != 0 && q.expires_in != 0)
    return fail(errc::invalid_argument, "A pin takes either a time of expiry or a duration, not both.");
  constexpr std::uint64_t max_seconds = 200ULL * 365 * 86'400;
  pin.expires.value =
      q.expires_in != 0 ? now + static_cast<std::int64_t>(std::min(q.expires_in, max_seconds)) * 1000 : q.expires;
  if (pin.expires.value != 0 && pin.expires.value <= now)
    return fail(errc::invalid_argument, "The time of expiry has passed.");
  pin.origins = q.origins;
  pin.is_public = q.is_public;
  pin.by_operator = c.who.admin;
  pin.external = c.who.owner == external_pin_owner && !c.env().cluster->settings.ipfs_api.empty();
  pin.update_of = q.from;
  object.reason = "it was pinned";
  // For a user the allocation must not tell whether the node has another owner's block.
  if (!c.who.admin || blocks.has(q.cid))
    object.allocations = {c.env().cluster->self};
  return object;
}

status choose_members(const records::reader& state, const std::vector<std::string>& names, replicated_object& object) {
  const bool has_minimum = object.min_copies > 1 && object.min_copies != every_member;
  if (names.empty() && !has_minimum)
    return {};
  WEIR_TRY(const auto members, state.list<member>());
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
  if (object.min_copies == 0 && object.max_copies == 0 && !has_default_copies(old)) {
    object.min_copies = old.min_copies;
    object.max_copies = old.max_copies;
  }
  auto& pin = object.pin;
  pin.name = pin.name.empty() ? old.pin.name : pin.name;
  pin.metadata = pin.metadata.empty() ? metadata_of(old) : pin.metadata;
  pin.expires = pin.expires.value == 0 ? old.pin.expires : pin.expires;
  pin.is_public = pin.is_public || old.pin.is_public;
  object.preferred = object.preferred.empty() ? old.allocations : object.preferred;
  object.reason = "it updates " + old.root.text();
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

task<nothing> recover(const request_context& c, const recover_objects& q) {
  WEIR_CO_CHECK(require_replication(c.env().cluster.get()));
  const auto& cluster = *c.env().cluster;
  WEIR_CO_TRY(const auto members, c.newest()->list<member>());
  std::vector<task<peer_reply>> calls;
  for (const auto& m : members)
    for (const auto& id : q.ids)
      if (q.only_here ? m.value.id == cluster.self : is_responsive(cluster, m.value.id))
        calls.push_back(
            c.ask(own_timeout, cluster.peers, peer_call{m.value.id, recover_method, id.value, recover_timeout}));
  for (auto& call : calls) {
    WEIR_AWAIT_RESULT(std::ignore, std::move(call));
  }
  co_return nothing{};
}

class cluster_pin_service : public service {
public:
  explicit cluster_pin_service(std::shared_ptr<block_store> blocks) : blocks_{std::move(blocks)} {
    serve(&cluster_pin_service::add);
    serve(&cluster_pin_service::remove);
    serve(recover);
    serve(move_contents);
  }

private:
  struct pin_count {
    std::size_t pins = 0;
    revision at;
  };

  status start(const records::reader& /*state*/) override {
    if (const auto& cluster = env().cluster) {
      pins_.emplace(self(), env().commits.records, cluster->consensus, std::type_identity<log_pin>{});
      unpins_.emplace(self(), env().commits.records, cluster->consensus, std::type_identity<log_unpin>{});
    }
    return {};
  }

  /// As `request_context::commit`, but through LogPin or LogUnpin. `fill` takes the newest records and the transaction.
  template <class Fill>
  task<nothing> log(commit_batcher& batcher, const request_context& c, const Fill& fill) {
    auto build = [&c, &fill](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_CHECK(fill(newest, t));
      if (!c.who.token_hash.empty() && !t.empty())
        WEIR_CHECK(require_credential(c.who, newest, c.now(), t));
      return t;
    };
    const task_promise<nothing> done;
    batcher.commit(
        build, [done](const status& s) { done(to_result(s)); }, commit_options{}.conflicts);
    return done.get_task();
  }

  /// A request adds one pin with one revision. So the pins are counted again only when enough revisions have passed
  /// that the user could be at the limit.
  status check_user_may_pin(const records::reader& state, const owner_id& owner, transaction_builder& t) {
    WEIR_TRY(const auto account, state.find<accounts::user>(owner));
    if (account && (account->value.deleting || account->value.deleted))
      return fail(errc::forbidden, "The owner's account was deleted.", owner.value);
    if (account)
      t.must_be_unchanged(*account);
    if (const auto known = counts_.find(owner);
        known != counts_.end() && known->second.pins + state.at().value - known->second.at.value < max_pins_per_user)
      return {};
    pin_count count{0, state.at()};
    WEIR_CHECK(
        state.scan_raw(table_id::replicated_objects, {pin_prefix(owner), {}},
                       [&](std::string_view, std::string_view, revision) { return ++count.pins < max_pins_per_user; }));
    if (counts_.size() >= max_counted_users)
      counts_.clear();
    counts_[owner] = count;
    if (count.pins >= max_pins_per_user)
      return fail(errc::too_large, "You have too many pins. Remove some, or pin a folder that contains them.", {},
                  std::to_string(max_pins_per_user));
    return {};
  }

  task<cluster_pin_view> add(const request_context& c, const cluster_pin_request& q) {
    WEIR_CO_CHECK(require_replication(env().cluster.get()));
    replicated_object object;
    auto fill = [&](const records::reader& newest, transaction_builder& t) -> status {
      WEIR_TRY(object, object_of(c, *blocks_, q));
      WEIR_CHECK(choose_members(newest, q.members, object));
      if (!object.pin.update_of.empty()) {
        WEIR_TRY(const auto old, find_pin_of(c.who, newest, {}, object.pin.update_of));
        inherit(old.value, object);
      }
      WEIR_TRY(const auto before, newest.find<replicated_object>(object.id));
      if (before)
        WEIR_CHECK(take_over(before->value, object));
      else if (!c.who.admin)
        WEIR_CHECK(check_user_may_pin(newest, object.owner, t));
      WEIR_CHECK(write_terms(*env().cluster, newest, before, object, false, t));
      return publish_if_verified(newest, object, c.now(), t);
    };
    WEIR_AWAIT_CHECK(log(*pins_, c, fill));
    crash_point("cluster.pinned");
    co_return cluster_pin_view::of(std::move(object));
  }

  task<cluster_pin_view> remove(const request_context& c, const cluster_unpin_request& q) {
    WEIR_CO_CHECK(require_replication(env().cluster.get()));
    WEIR_CO_TRY(auto found, find_pin_of(c.who, *newest(), q.owner, q.cid));
    WEIR_CO_CHECK(
        check_not_kept(*newest(), found.value.owner, found.value.root,
                       "Disable hot storage instead: `weir ffs push CID --set hot.enabled=false --override`."));
    auto fill = [&](const records::reader& state, transaction_builder& t) {
      return remove_pin_object(state, found.value.id, "it was unpinned", t);
    };
    WEIR_AWAIT_CHECK(log(*unpins_, c, fill));
    crash_point("cluster.unpinned");
    co_return cluster_pin_view::of(std::move(found.value));
  }

  task<nothing> remove_owned(const owner_id& owner) override {
    bool has_more = env().cluster != nullptr;
    auto build = [&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto pins, list_cluster_pins(state, {owner, {}, {}, pins_per_removal}));
      for (const auto& p : pins)
        WEIR_CHECK(remove_pin_object(state, pin_object(owner, p.cid), "its owner was deleted", t));
      has_more = pins.size() == pins_per_removal;
      return t;
    };
    while (has_more && !owner.value.empty()) {
      WEIR_AWAIT_CHECK(commit(build));
      crash_point("cluster.unpinned");
    }
    co_return nothing{};
  }

  std::shared_ptr<block_store> blocks_;
  std::optional<commit_batcher> pins_, unpins_;
  std::map<owner_id, pin_count> counts_;
};

} // namespace pin_rules

result<stored<replicated_object>> find_pin_of(const caller& who, const records::reader& state, const owner_id& owner,
                                              const cid& root) {
  WEIR_TRY(auto found,
           state.find<replicated_object>(pin_object(who.admin && !owner.value.empty() ? owner : who.owner, root)));
  if (!found)
    return no_such("cluster pin", root.text());
  return *std::move(found);
}

std::shared_ptr<service> make_cluster_pin_service(std::shared_ptr<block_store> blocks) {
  return std::make_shared<pin_rules::cluster_pin_service>(std::move(blocks));
}

} // namespace weir::cluster
