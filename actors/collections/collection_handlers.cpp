// The requests that create, change, remove and commit a collection.
#include "actors/collections/collection_jobs.hpp"
#include "actors/collections/collection_service.hpp"
#include "actors/collections/objects.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/holdings/pins.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

constexpr std::string_view pin_label = "collection ";

/// Returns the policy of a new collection. An append-only key gets versions, and chooses nothing that would weaken what
/// other keys write there later.
result<policy_change> initial_policy(const caller& who, const create_request& q) {
  auto p = q.policy;
  if (!is_append_only(who))
    return p;
  const std::array counts{p.keep_last, p.keep_hourly, p.keep_daily, p.keep_weekly, p.keep_monthly, p.keep_yearly};
  const bool clears_rule =
      std::ranges::all_of(counts, [](auto n) { return n == 0U; }) && p.keep_within && p.keep_within->seconds == 0;
  const bool sets_rule =
      !clears_rule && (p.keep_within || std::ranges::any_of(counts, [](auto n) { return n.has_value(); }));
  if (!p.versions.value_or(true) || sets_rule || p.copies || p.providers || p.exclude_providers || p.lifecycle
      || p.default_lock || q.allow_duplicate_name || q.encryption == encryption_choice::off
      || q.storage != storage_choice::inherit)
    return fail(errc::forbidden, "An append-only key creates collections with versions and default settings. Leave "
                                 "the settings out, or create the collection with a key that has full access.");
  p.versions = true;
  return p;
}

task<collection_view> on_create(const request_context& c, const create_request& q) {
  WEIR_CHECK(check_bucket_limit(c.who, *c.newest(), q.name));
  if (credentials::grant_use_of(c.who)) // an S3 client creates its bucket before it uploads
    return fail(errc::already_exists, "The granted collection exists already.", q.name);
  collection made{collection_id{c.env().world.uuid()}, c.who.owner, q.name, q.description, c.now()};
  made.encryption = q.encryption;
  made.storage = q.storage;
  WEIR_CHECK(accounts::check_placement(*c.newest(), made.owner, 0, q.storage));
  auto build = [made, &q, &who = c.who](const records::reader& r, const change_time&,
                                        collection_view& out) -> result<transaction_builder> {
    records::transaction_batch batch{r};
    WEIR_CHECK(batch.add(create_collection(batch, made, q.allow_duplicate_name)));
    if (batch.mutations() != 0) { // else a try with an unknown outcome has created it
      WEIR_TRY(const auto namesake, find_by_name(r, made.owner, made.name));
      if (namesake)
        WEIR_CHECK(check_may_release_name(who, r, namesake->id));
      WEIR_TRY(const auto policy, initial_policy(who, q));
      WEIR_CHECK(batch.add(change_policy(batch, who, made, policy, true)));
    }
    WEIR_TRY(out, collection_view::of(batch, made));
    return std::move(batch).take();
  };
  return edit<collection_view>(c, build);
}

using record_change = std::function<void(collection&)>;

status add_change(records::transaction_batch& batch, const caller& who, const collection_id& id,
                  const record_change& apply, const policy_change& policy, collection_view& out) {
  WEIR_TRY(const auto before, get_collection(batch, id));
  WEIR_TRY(auto jobs, jobs_of_collection(batch, before.value));
  WEIR_CHECK(batch.add(change_collection(batch, id, apply)));
  WEIR_TRY(auto changed, get_collection(batch, id));
  if (changed.value.name != before.value.name) {
    WEIR_CHECK(check_may_release_name(who, batch, id));
    WEIR_CHECK(retarget_jobs(batch, std::move(jobs), changed.value.name));
  }
  if (changed.value.storage != before.value.storage)
    WEIR_CHECK(accounts::check_placement(batch, changed.value.owner, 0, changed.value.storage));
  WEIR_CHECK(batch.add(change_policy(batch, who, changed.value, policy, false)));
  WEIR_TRY(out, collection_view::of(batch, std::move(changed.value)));
  return {};
}

task<collection_view> edit_record(const request_context& c, const collection_id& id, const record_change& apply,
                                  const policy_change& policy = {}) {
  auto build = [id, apply, policy, &who = c.who](const records::reader& r, const change_time&,
                                                 collection_view& out) -> result<transaction_builder> {
    records::transaction_batch batch{r};
    WEIR_CHECK(add_change(batch, who, id, apply, policy, out));
    return std::move(batch).take();
  };
  return edit<collection_view>(c, build);
}

/// Returns the collection as the change would leave it, and commits nothing.
result<collection_view> preview_change(const request_context& c, const collection_id& id, const record_change& apply,
                                       const policy_change& policy) {
  const auto state = c.newest();
  records::transaction_batch batch{*state};
  collection_view changed;
  WEIR_CHECK(add_change(batch, c.who, id, apply, policy, changed));
  return changed;
}

/// A stolen key must not be able to weaken the storage of the versions that will be locked.
status check_may_change_storage(const request_context& c, const collection& target, const change_request& q) {
  WEIR_TRY(const auto policy, policy_of(*c.newest(), target.id));
  const auto copies = q.policy.copies.value_or(policy.copies);
  const bool changes = (copies != policy.copies && copies < copies_for(policy)) || q.policy.providers
                       || q.policy.exclude_providers || q.storage.value_or(target.storage) != target.storage;
  if (policy.object_lock && changes && !check_may_weaken_locks(c.who))
    return fail(
        errc::forbidden,
        "Only the operator can lower the copies of a collection with object lock, or change its providers or storage.");
  return {};
}

task<collection_view> on_change(const request_context& c, const change_request& q) {
  WEIR_CO_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  WEIR_CO_CHECK(check_may_change_storage(c, found, q));
  auto apply = [&q](collection& changed) {
    changed.encryption = q.encryption.value_or(changed.encryption);
    changed.storage = q.storage.value_or(changed.storage);
    changed.name = q.name.empty() ? changed.name : q.name;
    changed.description = q.description.value_or(changed.description);
  };
  if (q.dry_run) {
    WEIR_CO_TRY(auto preview, preview_change(c, found.id, apply, q.policy));
    WEIR_AWAIT(preview.would_remove, count_due_versions(c, preview.policy));
    co_return preview;
  }
  WEIR_AWAIT(auto changed, edit_record(c, found.id, apply, q.policy));
  std::string after;
  auto build = [&found, &after](const records::reader& r, const change_time& when, std::string& next) {
    return apply_copies(r, found.id, after, when, next);
  };
  for (bool more = q.policy.copies.has_value(); more; more = !after.empty()) {
    WEIR_AWAIT(after, edit<std::string>(c, build));
  }
  co_return changed;
}

/// Removes every version. A lock anywhere refuses the request before anything is removed.
task<nothing> purge_collection(const request_context& c, collection_id id, const remove_request& q) {
  if (q.bypass_governance)
    WEIR_CO_CHECK(check_may_weaken_locks(c.who));
  auto check = [state = c.newest(), id, now = change_time{c.env()}, bypass = q.bypass_governance] {
    return check_no_locks(*state, id, now, bypass);
  };
  WEIR_AWAIT_CHECK(c.run_blocking(pool_lane::read, check));
  WEIR_CO_CHECK(check_may_release_name(c.who, *c.newest(), id));
  auto end_jobs = [&c, &id](const records::reader& r) -> result<transaction_builder> { // or a run would go on adding
    WEIR_TRY(const auto target, get_collection(r, id));
    records::transaction_batch batch{r};
    WEIR_CHECK(remove_jobs_of(batch, target.value, clock_reading{c.env()}));
    return std::move(batch).take();
  };
  WEIR_AWAIT_CHECK(collection_service::of(c).edits.add(c.who, end_jobs));
  auto build = [&id, &q](const records::reader& r, const change_time& when, bool& found) {
    auto t = purge_some(r, id, when, q.keep_contents, q.bypass_governance);
    found = t && !t->empty();
    return t;
  };
  for (bool found = true; found;) {
    WEIR_AWAIT(found, edit<bool>(c, build));
  }
  co_return nothing{};
}

/// Whether a commit has pinned the root of `before`, and no collection of the owner has that root any more.
result<bool> is_unused_root(const request_context& c, const collection& before) {
  WEIR_TRY(const auto pinned, find_pin(c.env().records(), pins_as(before.owner), before.cid));
  bool unused = pinned && pinned->name.starts_with(pin_label);
  const auto r = c.newest();
  auto has_other_root = [&](const stored<collection_name>& row) {
    const auto other = get_collection(*r, row.value.id);
    unused = other && other->value.cid != before.cid;
    return unused;
  };
  if (unused)
    WEIR_CHECK(r->each<collection_name>(has_other_root, {records::encode_prefix(before.owner), {}}));
  return unused;
}

task<nothing> unpin_root(const request_context& c, const collection& before) {
  WEIR_CO_TRY(const bool unused, is_unused_root(c, before));
  if (unused) { // A concurrent commit may have removed the pin already, so an error is ignored.
    WEIR_AWAIT_RESULT(std::ignore, c.ask(service_timeout, collection_service::of(c).parts.keeper,
                                         remove_pin{pins_as(before.owner), before.cid}));
  }
  co_return nothing{};
}

task<nothing> on_remove(const request_context& c, const remove_request& q) {
  WEIR_CO_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  if (q.force)
    WEIR_AWAIT_CHECK(purge_collection(c, found.id, q));
  auto build = [&found, &c](const records::reader& r) -> result<transaction_builder> {
    WEIR_TRY(const auto target, get_collection(r, found.id));
    records::transaction_batch batch{r};
    WEIR_CHECK(remove_jobs_of(batch, target.value, clock_reading{c.env()}));
    WEIR_CHECK(batch.add(remove_collection(batch, found.id)));
    WEIR_CHECK(check_may_release_name(c.who, r, found.id));
    return std::move(batch).take();
  };
  WEIR_AWAIT_CHECK(collection_service::of(c).edits.add(c.who, build));
  WEIR_AWAIT_CHECK(unpin_root(c, found));
  co_return nothing{};
}

task<collection_view> on_commit(const request_context& c, const commit_request& q) {
  const auto& parts = collection_service::of(c).parts;
  WEIR_CO_TRY(const auto found, find_collection(c.who, *c.newest(), q.id));
  // The writer holds the folders' blocks until the pin does.
  WEIR_AWAIT(const auto writer, open_object_writer(c.owner().self(), parts.objects, found.owner));
  WEIR_AWAIT(const auto tree, c.ask(service_timeout, writer->actor(), write_collection_tree{found.id}));
  WEIR_CO_TRY(const auto pinned, find_pin(c.env().records(), pins_as(found.owner), tree.root));
  const auto label = pinned ? pinned->name : std::string{pin_label} + found.name;
  WEIR_AWAIT_CHECK(c.ask(service_timeout, parts.keeper, add_pin{pins_as(found.owner), tree.root, true, label}));
  crash_point("collection.pinned");
  auto set_root = [&tree, time = c.now()](collection& changed) {
    changed.cid = tree.root;
    changed.committed = time;
  };
  WEIR_AWAIT(const auto after, edit_record(c, found.id, set_root));
  WEIR_AWAIT_CHECK(unpin_root(c, found));
  co_return after;
}

} // namespace

void serve_collections(service& s) {
  s.serve(on_create);
  s.serve(on_change);
  s.serve(on_remove);
  s.serve(on_commit);
}

} // namespace weir::collections
