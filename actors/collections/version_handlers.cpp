// The requests that change, remove and prune versions.
#include "actors/collections/collection_service.hpp"
#include "actors/collections/due_removals.hpp"
#include "actors/collections/pruning.hpp"
#include "actors/model/checks/requests.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/store/content/upload.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

result<found_version> get_version(const records::reader& state, const collection_id& id, const std::string& path,
                                  const std::string& version_id) {
  WEIR_TRY(auto found, find_version(state, id, path, version_id));
  if (!found || (found->delete_marker && version_id.empty()))
    return fail(errc::not_found,
                version_id.empty() ? "The collection has no entry at this path." : "The path has no such version.",
                version_id.empty() ? path : version_id);
  return *std::move(found);
}

status change_retention(const change_version_request& q, const caller& who, unix_ms now, bool retains,
                        version_lock& lock) {
  const auto mode = q.lock.value_or(lock.mode);
  const auto until = mode == lock_mode::none ? unix_ms{} : q.locked_until;
  if (mode == lock_mode::none && q.locked_until.value != 0)
    return fail(errc::invalid_argument, "`lockedUntil` needs a `lockMode` of governance or compliance.");
  if (mode != lock_mode::none && until <= now)
    return fail(errc::invalid_argument, "`lockedUntil` must be in the future.");
  if (retains && (mode != lock.mode || until < lock.until)) {
    if (lock.mode == lock_mode::compliance)
      return fail(errc::forbidden, "A retention in compliance mode can only be extended.", q.path);
    if (!q.bypass_governance)
      return fail(errc::forbidden, "Without `bypassGovernance`, the retention can only be extended.", q.path);
    WEIR_CHECK(check_may_weaken_locks(who));
  }
  lock.mode = mode;
  lock.until = until;
  return {};
}

/// The parts of `after` that bind the node more than `before` does.
version_lock added_to(const version_lock& before, const version_lock& after) {
  const bool extends = after.mode > before.mode || after.until > before.until;
  return {extends ? after.mode : lock_mode::none, after.until, after.legal_hold && !before.legal_hold};
}

status change_lock(const records::reader& state, const change_version_request& q, const caller& who,
                   const path_change& change, const change_time& when, collection_entry& entry) {
  const bool changes_retention = q.lock || q.locked_until.value != 0;
  if (!changes_retention && !q.legal_hold)
    return {};
  if (!change.policy().object_lock)
    return fail(errc::precondition, "The collection has no object lock. Turn it on first.");
  auto lock = lock_of(entry.headers);
  if (changes_retention)
    WEIR_CHECK(change_retention(q, who, when.time, is_retained(entry, when), lock));
  if (lock.legal_hold && !q.legal_hold.value_or(true))
    WEIR_CHECK(check_may_weaken_locks(who));
  lock.legal_hold = q.legal_hold.value_or(lock.legal_hold);
  const auto added = added_to(lock_of(entry.headers), lock);
  WEIR_CHECK(check_lock_limits(state, change.parent().owner, added, when.time));
  if (!is_retained(entry, when) && (added.mode != lock_mode::none || added.legal_hold))
    set_copies_when_locked(entry, std::nullopt); // a new lock protects the present copies
  set_lock(entry.headers, lock);
  return {};
}

task<collection_entry_view> on_change_version(const request_context& c, const change_version_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  auto build = [id = parent.id, &q, &who = c.who](const records::reader& r, const change_time& when,
                                                  collection_entry_view& out) -> result<transaction_builder> {
    WEIR_TRY(auto change, path_change::begin(r, id, q.path, when));
    WEIR_TRY(auto version, get_version(r, id, q.path, q.version));
    if (version.delete_marker)
      return fail(errc::unsupported, "A delete marker has no tags and no lock.", q.version);
    WEIR_CHECK(change_lock(r, q, who, change, when, version.entry));
    WEIR_CHECK(check_content_lockable(r, version.entry));
    if (q.tags) {
      WEIR_CHECK(check_tags(*q.tags, max_entry_tags));
      set_tags(version.entry.headers, *q.tags);
    }
    change.rewrite(version);
    out = view_of(version);
    return std::move(change).finish();
  };
  return edit<collection_entry_view>(c, build);
}

task<nothing> on_remove_version(const request_context& c, const remove_version_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  if (q.bypass_governance)
    WEIR_CHECK(check_may_weaken_locks(c.who));
  auto build = [id = parent.id, &q](const records::reader& r, const change_time& when,
                                    nothing&) -> result<transaction_builder> {
    WEIR_TRY(const auto version, get_version(r, id, q.path, q.version));
    return remove_unwanted_version(r, version, when, q.bypass_governance);
  };
  return edit<nothing>(c, build);
}

/// A preview on a paused node shows what happens once it is resumed.
task<prune_scan> search_due_paths(const request_context& c, collection_policy policy, std::string after,
                                  bool is_preview) {
  auto search = [env = c.env(), state = c.newest(), policy = std::move(policy), after = std::move(after), is_preview] {
    records::transaction_batch resumed{*state};
    resumed.add(std::move(transaction_builder{}.erase(cluster::payment_pause{})));
    return find_due_paths(env, is_preview ? resumed : *state, policy, after, change_time{env});
  };
  return c.run_blocking(pool_lane::read, search);
}

/// The search runs on the pool. Each transaction decides again, because the paths may have changed since.
task<prune_outcome> prune_once(const request_context& c, const prune_request& q) {
  WEIR_CO_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  prune_outcome outcome;
  prune_scan scan;
  auto build = [&env = c.env(), &parent, &scan](const records::reader& r, const change_time& when, prune_scan& step) {
    step.paths = scan.paths;
    return prune_paths(env, r, parent.id, step.paths, when, step.due);
  };
  do {
    WEIR_CO_TRY(auto policy, policy_of(*c.newest(), parent.id));
    WEIR_AWAIT(scan, search_due_paths(c, std::move(policy), scan.next, q.dry_run));
    if (!q.dry_run)
      scan.due.versions = scan.due.size = scan.due.expired = 0;
    add_outcome(outcome, scan.due);
    while (!q.dry_run && !scan.paths.empty()) {
      WEIR_AWAIT(auto step, edit<prune_scan>(c, build));
      crash_point("versions.pruned");
      add_outcome(outcome, step.due);
      scan.paths = std::move(step.paths);
    }
  } while (!scan.next.empty());
  co_return outcome;
}

/// Versions whose successors are only with providers go in a second pass, after the checks that the gate asks for.
task<prune_outcome> on_prune(const request_context& c, const prune_request& q) {
  WEIR_AWAIT(const auto first, prune_once(c, q));
  if (q.dry_run || first.to_check.empty())
    co_return first;
  const confirm_pieces checks{first.to_check};
  WEIR_AWAIT_RESULT(std::ignore, c.owner().ask(checks)); // without them the gate holds the versions again
  WEIR_AWAIT(auto second, prune_once(c, q));
  add_outcome(second, {first.versions, first.size, first.expired});
  co_return second;
}

task<due_removals> on_due_removals(const request_context& c, const due_removals_request& /* q */) {
  due_removals found;
  WEIR_CO_TRY(const auto policies, c.newest()->list<collection_policy>());
  for (const auto& policy : policies) {
    WEIR_CO_TRY(const auto parent, c.newest()->find<collection>(policy.value.collection));
    if (!parent || !has_expiry(policy.value))
      continue;
    WEIR_CO_TRY(const auto rules, policy_of(*c.newest(), parent->value.id));
    WEIR_AWAIT(const auto due, count_due_versions(c, rules));
    if (due.versions + due.expired + due.held > 0)
      found.items.push_back(
          {parent->value.id, parent->value.name, parent->value.owner, due.versions, due.size, due.expired, due.held});
  }
  co_return found;
}

task<nothing> on_displace(const request_context& c, const displace_request& q) {
  WEIR_CO_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  WEIR_AWAIT_CHECK(displace_entries(c, parent.id, q.path));
  co_return nothing{};
}

task<nothing> on_set_document(const request_context& c, const set_document_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  WEIR_CHECK(check_name(q.name, max_name));
  if (q.text.size() > max_document_size)
    return fail(errc::too_large, "The setting is too large.", std::to_string(q.text.size()),
                std::to_string(max_document_size) + " bytes");
  auto build = [id = parent.id, &q](const records::reader& r) -> result<transaction_builder> {
    std::size_t others = 0;
    WEIR_CHECK(r.each<collection_document>(
        [&](const stored<collection_document>& found) { others += found.value.name != q.name ? 1 : 0; },
        {records::encode_prefix(id), {}}));
    if (others >= max_documents && !q.text.empty())
      return fail(errc::too_large, "The collection has too many settings.", q.name, std::to_string(max_documents));
    WEIR_TRY(auto t, change_collection(r, id, [](collection&) {}));
    const collection_document document{id, q.name, q.text};
    q.text.empty() ? t.erase(document) : t.put(document);
    return t;
  };
  return collection_service::of(c).edits.add(c.who, build);
}

} // namespace

task<nothing> displace_entries(const request_context& c, collection_id id, std::string path) {
  auto build = [&id, &path](const records::reader& r, const change_time& when,
                            bool& found) -> result<transaction_builder> {
    auto t = remove_entries_in_the_way(r, id, path, when);
    found = t && !t->empty();
    return t;
  };
  for (bool found = true; found;) {
    WEIR_AWAIT(found, edit<bool>(c, build));
  }
  co_return nothing{};
}

task<prune_outcome> count_due_versions(const request_context& c, collection_policy policy) {
  prune_outcome outcome;
  prune_scan scan;
  do {
    WEIR_AWAIT(scan, search_due_paths(c, policy, scan.next, true));
    add_outcome(outcome, scan.due);
  } while (!scan.next.empty());
  co_return outcome;
}

void serve_versions(service& s) {
  s.serve(on_change_version);
  s.serve(on_remove_version);
  s.serve(on_prune);
  s.serve(on_due_removals);
  s.serve(on_displace);
  s.serve(on_set_document);
}

} // namespace weir::collections
