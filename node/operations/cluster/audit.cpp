// Who held a CID at a past moment, and why that changed. The journal keeps the state at every revision, so the
// revisions that changed an object are found by bisection and no separate trail is written.
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/support/subscription.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/operations/cluster/copy_status.hpp"
#include "node/operations/cluster/divergence.hpp"

#include <set>

namespace weir::api::cluster_audit_ops {

using cluster::object_id;

constexpr std::size_t max_changes = 200;
/// Bisection cannot see a pin that came and went, so the newest part of the journal is read for one.
constexpr std::uint64_t searched_revisions = 50'000;

struct change {
  revision at;
  unix_ms time;
  std::string event, member, name, reason;
  object_id object;
  std::vector<cluster::member_id> holders;

  void describe(schema::builder& f) {
    f.named("ReplicaChange");
    f("revision", at);
    f("time", time);
    f("event", event);
    f("object", object);
    f("member", member, "Whose copy changed; empty for a change of the allocations.");
    f("name", name, "Of the member.");
    f("reason", reason);
    f("holders", holders, "After the change.");
  }
};

struct audit_view : cid_status {
  unix_ms time;
  std::vector<change> changes;

  void describe(schema::builder& f) {
    cid_status::describe(f);
    f.named("ClusterAudit");
    f("time", time, "Of the revision.");
    f("changes", changes, "Before and after that revision, oldest first. At most the newest 200.");
  }
};

struct audit_request {
  weir::cid cid;
  std::string at;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID of a pin, a content or a piece.").required();
    f("at", at, "A revision, or a time: RFC 3339, Unix seconds or milliseconds, or an age. The default is now.");
  }
};

result<revision> revision_of(const context& c, const std::string& at) {
  const auto& store = *c.node->commits.records;
  if (at.empty())
    return store.head();
  // Unix times have nine digits or more, and 20261121 is a date unless the journal is that long.
  if (const auto number = parse_number(at); number && (at.size() < 8 || *number <= store.head().value))
    return revision{*number};
  auto time = parse_time(at, c.node->clock().value);
  if (!time)
    return fail(errc::invalid_argument, "`at` must be a revision or a time. " + time.error().message, at);
  WEIR_TRY(const auto next, store.first_since(unix_ms{*time + 1}));
  return revision{next.value - 1};
}

class history {
public:
  history(const records::record_store& store, std::set<object_id> ids) : store_{store}, ids_{std::move(ids)} {}

  /// Newest first.
  result<std::vector<revision>> changed_revisions(revision asked) {
    const auto head = store_.head().value, oldest = std::min(store_.oldest().value, head);
    std::set<std::uint64_t> known{oldest, std::clamp(asked.value, oldest, head), head};
    WEIR_TRY(auto later, versions_at(head));
    if (later.empty())
      WEIR_CHECK(add_recent_revisions(std::max(oldest, head - std::min(head, searched_revisions)), head, known));
    for (auto high = known.rbegin(), low = std::next(high); low != known.rend(); ++high, ++low) {
      WEIR_TRY(auto earlier, versions_at(*low));
      WEIR_CHECK(bisect(*low, earlier, *high, later));
      later = std::move(earlier);
    }
    return found_;
  }

  bool concerns(const event& e) const { return ids_.contains(object_id{e.subject}); }

private:
  using versions = std::vector<std::pair<std::string, revision>>;

  result<versions> versions_at(std::uint64_t at) const {
    WEIR_TRY(const auto state, store_.view_at(revision{at}));
    versions found;
    auto note = [&](std::string_view key, std::string_view, revision written) {
      found.emplace_back(key, written);
      return true;
    };
    for (const auto& id : ids_) {
      WEIR_TRY(const auto object, state->find_raw(table_id::replicated_objects, id.value));
      if (object)
        note(id.value, {}, object->rev);
      WEIR_CHECK(state->scan_raw(table_id::replicas, {records::encode_prefix(id), {}}, note));
    }
    return found;
  }

  status bisect(std::uint64_t low, const versions& earlier, std::uint64_t high, const versions& later) {
    if (earlier == later || found_.size() >= max_changes)
      return {};
    if (high == low + 1) {
      found_.emplace_back(high);
      return {};
    }
    const auto middle = low + (high - low) / 2;
    WEIR_TRY(const auto between, versions_at(middle));
    WEIR_CHECK(bisect(middle, between, high, later));
    return bisect(low, earlier, middle, between);
  }

  status add_recent_revisions(std::uint64_t after, std::uint64_t head, std::set<std::uint64_t>& known) const {
    while (after < head) {
      WEIR_TRY(const auto entries, store_.read_log(revision{after}));
      after = entries.empty() ? head : entries.back()->rev.value;
      for (const auto& entry : entries)
        if (entry->rev.value <= head && std::ranges::any_of(entry->events, [this](auto& e) { return concerns(e); }))
          known.insert(entry->rev.value);
    }
    return {};
  }

  const records::record_store& store_;
  std::set<object_id> ids_;
  std::vector<revision> found_;
};

result<committed_ptr> entry_at(const records::record_store& store, revision at) {
  WEIR_TRY(const auto entries, store.read_log(revision{at.value - 1}, {.count = 1}));
  if (entries.empty())
    return fail(errc::not_found, "The journal does not have this revision.", std::to_string(at.value));
  return entries.front();
}

status add_changes(const context& c, const history& past, revision at, audit_view& audit) {
  const auto& store = *c.node->commits.records;
  WEIR_TRY(const auto entry, entry_at(store, at));
  WEIR_TRY(const auto state, store.view_at(at));
  WEIR_TRY(const auto then, status_of_cid(c, *state, audit.cid));
  for (const auto& e : entry->events) {
    if (!past.concerns(e))
      continue;
    const std::string member{fact_of(e, "member")};
    WEIR_TRY(const auto known, state->find<cluster::member>(member));
    audit.changes.push_back({at, entry->time, std::string{to_string(e.kind)}, member, known ? known->value.name : "",
                             std::string{fact_of(e, "reason")}, object_id{e.subject}, then.holders});
  }
  return {};
}

/// Adds the batches that a content was in when it was stored, at the revision `asked`, and now.
status add_batches(const records::record_store& store, const content_id& id, revision asked, std::set<object_id>& ids) {
  const auto head = store.head();
  auto first = std::min(store.oldest().value, head.value);
  for (auto last = head.value; first < last;) {
    const auto middle = first + (last - first) / 2;
    WEIR_TRY(const auto state, store.view_at(revision{middle}));
    WEIR_TRY(const auto record, state->find<content>(id));
    if (record)
      last = middle;
    else
      first = middle + 1;
  }
  for (const auto at : {revision{first}, asked, head}) {
    WEIR_TRY(const auto state, store.view_at(at));
    WEIR_TRY(auto object, cluster::find_object_of_content(*state, id));
    ids.insert(std::move(object));
  }
  return {};
}

result<audit_view> read_audit(const context& c, const audit_request& q) {
  const auto& store = *c.node->commits.records;
  WEIR_TRY(const auto at, revision_of(c, q.at));
  WEIR_TRY(const auto state, store.view_at(at));
  WEIR_TRY(auto then, status_of_cid(c, *state, q.cid));
  audit_view audit{std::move(then), {}, {}};
  if (const auto entry = at.value > 0 ? entry_at(store, at) : fail(errc::not_found))
    audit.time = (*entry)->time;
  std::set<object_id> ids;
  for (const auto& view : {state, c.newest()}) {
    WEIR_TRY(const auto more, objects_of_cid(c, *view, q.cid));
    ids.insert(more.begin(), more.end());
  }
  std::set<object_id> batches;
  for (const auto& id : ids)
    if (cluster::kind_of(id) == cluster::object_kind::content)
      WEIR_CHECK(add_batches(store, content_id{cluster::name_of(id)}, at, batches));
  ids.merge(batches);
  history past{store, std::move(ids)};
  WEIR_TRY(const auto revisions, past.changed_revisions(at));
  for (auto changed = revisions.rbegin(); changed != revisions.rend(); ++changed)
    WEIR_CHECK(add_changes(c, past, *changed, audit));
  if (audit.objects.empty() && audit.changes.empty())
    return fail(errc::not_found,
                "The cluster has no record of this CID. If it was removed long ago, name a time when it existed.",
                q.cid.text());
  return audit;
}

task<audit_view> audit(const context& c, const audit_request& q) {
  WEIR_AWAIT_CHECK(after_sync(c));
  WEIR_AWAIT(auto found, c.run_blocking(pool_lane::history, [c, q] { return read_audit(c, q); }));
  co_return found;
}

operations table() {
  return {define<audit>("cluster.audit", "GET /cluster/audit/{cid}", allow::account_reader,
                        "Show which members held a CID at a past time or revision, and why that changed."),
          cluster_digest_operation()};
}

} // namespace weir::api::cluster_audit_ops
