#include "actors/collections/collection_service.hpp"

#include "actors/collections/default_versions.hpp"
#include "actors/collections/path_removal.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/usage.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

// The keys of the service's items.
constexpr const char* expiry_key = "expiry";
constexpr const char* default_key = "default-policy";
constexpr const char* built_in_key = "built-in-policy";
constexpr std::string_view orphans_key = "orphans/"; ///< and a collection id, or nothing for all collections
constexpr std::string_view link_key = "link/";       ///< and CONTENT/OWNER
constexpr std::string_view unlink_key = "unlink/";   ///< and the id of a data set's content

std::string link_key_of(const owner_id& owner, const std::string& id) {
  return std::string{link_key} + id + "/" + owner.value;
}

/// The content stays outside the collection if that was removed, the path was taken, or the entry exceeds a limit.
/// Every member of a cluster tries this, and the removal of the pending entry lets only one of them succeed.
result<transaction_builder> link_fetched(const records::reader& state, const domain& d, const owner_id& owner,
                                         const content_id& id) {
  WEIR_TRY(const auto pending, state.find<pending_entry>({owner, id}));
  WEIR_TRY(const auto fetch, state.find<dag_fetch>({owner, id.value}));
  if (!pending || (fetch && !fetch->value.is_finished()))
    return transaction_builder{};
  crash_point("collection.before_link");
  collection_entry entry{pending->value.collection, pending->value.path, id};
  const change_time when{d};
  entry.modified = when.time;
  auto t = put_entry(state, entry, {!pending->value.overwrite}, when);
  if (!t && t.error().code != errc::not_found && t.error().code != errc::already_exists)
    return t;
  if (!t || !accounts::charge(state, d.records(), *t))
    t = transaction_builder{};
  t->remove(*pending);
  return t;
}

/// Removes the entries and versions of a content that its data set has given up.
result<transaction_builder> unlink_removed(const records::reader& state, const content_id& id,
                                           const change_time& when) {
  transaction_builder t;
  WEIR_TRY(const auto linked, state.find<content>(id));
  if (linked && linked->value.state != content_state::removed)
    return t;
  WEIR_TRY(const auto permit, release_gate::remove_versions_of(state, id, when));
  WEIR_CHECK(remove_entries_of(state, id, permit, when, t));
  return t;
}

} // namespace

collection_service::collection_service(collection_parts given)
    : service{{.events = {event_kind::collection_changed, event_kind::collection_removed, event_kind::fetch_done,
                          event_kind::fetch_failed, event_kind::fetch_removed, event_kind::content_removed,
                          event_kind::payments_resumed},
               .parallel = 8}},
      parts{std::move(given)} {
  serve_collections(*this);
  serve_entries(*this);
  serve_objects(*this);
  serve_versions(*this);
  serve_path_removal(*this);
  serve_runs(*this);
}

status collection_service::start(const records::reader& state) {
  if (parts.versions.on || !parts.versions.keep.keeps_all())
    mark(default_key);
  else if (env().archive->has_safe_defaults)
    mark(built_in_key);
  WEIR_CHECK(state.each<dataset_content>(
      [this, &state](const stored<dataset_content>& found) { mark_if_linked(state, found.value.content); }));
  if (parts.multiparts) {
    mark(expiry_key);
    // A member that has not caught up with its cluster may lack a collection that exists.
    cluster::when_caught_up(self(), env(), [this] { mark(std::string{orphans_key}); });
  }
  return state.each<pending_entry>(
      [this](const stored<pending_entry>& found) { mark(link_key_of(found.value.owner, found.value.content.value)); });
}

void collection_service::mark_if_linked(const records::reader& state, const content_id& id) {
  if (const auto is_linked = is_in_collection(state, id); !is_linked || *is_linked) // the pass reports a failed read
    mark(std::string{unlink_key} + id.value);
}

void collection_service::on_event(const event& e) {
  if (e.kind == event_kind::content_removed) { // only the contents of data sets leave their entries behind
    const auto state = newest();
    if (const auto managed = datasets::managed_content(*state, content_id{e.subject}); !managed || *managed)
      mark_if_linked(*state, content_id{e.subject});
  } else if (e.kind == event_kind::collection_changed || e.kind == event_kind::payments_resumed) {
    // Lifecycle rules may abort uploads earlier now.
    if (parts.multiparts && std::ranges::none_of(e.fields, [](const auto& field) { return field.first == "path"; }))
      mark(expiry_key);
  } else if (e.kind != event_kind::collection_removed) {
    if (const auto pending = newest()->find<pending_entry>({e.owner, content_id{e.subject}}); !pending || *pending)
      mark(link_key_of(e.owner, e.subject));
  } else if (parts.multiparts) {
    mark(std::string{orphans_key} + e.subject);
  }
}

void collection_service::watch_upload(const multipart_upload& upload) {
  mark_at(expiry_key, expiry_of_upload(*newest(), upload));
  if (parts.multiparts->is_orphaned(upload)) // the collection was removed while the upload was being written
    mark(std::string{orphans_key} + upload.collection.value);
}

task<nothing> collection_service::store_built_in_policy() {
  const auto next_step = [this](const records::reader& state) { return store_default_versions(state, parts.versions); };
  for (;;) {
    WEIR_CO_TRY(const auto of_node, newest()->find<collection_policy>(collection_policy::node_default));
    if (of_node)
      co_return nothing{};
    WEIR_AWAIT_CHECK(edits.add(local_operator, next_step));
  }
}

task<nothing> collection_service::reconcile(const std::string& key) {
  if (key == default_key)
    return edits.add(local_operator, [given = parts.versions](const records::reader& state) {
      return set_default_policy(state, given);
    });
  if (key == built_in_key)
    return store_built_in_policy();
  const auto name = key.substr(key.find('/') + 1);
  if (key.starts_with(unlink_key))
    return commit([this, id = content_id{name}](const records::reader& state) {
      return unlink_removed(state, id, change_time{env()});
    });
  if (key.starts_with(link_key))
    return commit([this, id = content_id{name.substr(0, name.find('/'))},
                   owner = owner_id{name.substr(name.find('/') + 1)}](const records::reader& state) {
      return link_fetched(state, env(), owner, id);
    });
  if (!parts.multiparts)
    return nothing{};
  if (key.starts_with(orphans_key))
    return run_blocking(pool_lane::transfer,
                        [store = parts.multiparts, id = collection_id{name}] { return store->discard_orphans(id); });
  return expire_uploads();
}

task<nothing> collection_service::expire_uploads() {
  constexpr std::int64_t min_wait_ms = 60'000;
  WEIR_AWAIT(const auto next, run_blocking(pool_lane::transfer,
                                           [store = parts.multiparts, time = now()] { return store->expire(time); }));
  if (next)
    mark_at(expiry_key, std::max(*next, unix_ms{now().value + min_wait_ms}));
  co_return nothing{};
}

/// The event of each removed collection discards its multipart uploads, on the member that has them.
task<nothing> collection_service::remove_owned(const owner_id& owner) {
  for (bool removed = true; removed;) // NOLINT(bugprone-infinite-loop): the edit sets it
    WEIR_AWAIT_CHECK(edits.add(local_operator, [&](const records::reader& state) {
      auto t = remove_some_of(state, owner, change_time{env()});
      removed = t && !t->empty();
      return t;
    }));
  co_return nothing{};
}

} // namespace weir::collections
