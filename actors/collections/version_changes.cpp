#include "actors/collections/version_changes.hpp"

#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/shared_entries.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/store/content/changes.hpp"
#include "storage/records/groups/transaction_batch.hpp"

namespace weir::collections {

using records::fact;

namespace {

/// Removes the content if no entry or version has it any more.
result<transaction_builder> release_content(const records::reader& state, const content_id& id,
                                            const change_time& when) {
  WEIR_TRY(const bool is_used, is_in_collection(state, id));
  if (content removed; !is_used)
    return weir::remove(state, {{}, id}, when.now, when, removed);
  WEIR_TRY(const auto shared, state.get<content>(id));
  transaction_builder touch; // so that a concurrent removal of the other entry conflicts with this one
  touch.update(shared, shared.value);
  return touch;
}

void apply_default_lock(const collection_policy& policy, collection_entry& entry) {
  auto lock = lock_of(entry.headers);
  if (lock.mode != lock_mode::none || policy.default_lock == lock_mode::none)
    return;
  lock.mode = policy.default_lock;
  lock.until = default_lock_of(policy, entry.modified).until;
  set_lock(entry.headers, lock);
}

} // namespace

result<path_change> path_change::begin(const records::reader& state, const collection_id& id, const std::string& path,
                                       const change_time& when) {
  path_change change{state, path, when};
  WEIR_TRY(change.before_, get_collection(state, id));
  change.after_ = change.before_.value;
  WEIR_TRY(change.policy_, policy_of(state, id));
  if (change.policy_.versioning != versioning_state::off) {
    WEIR_TRY(change.totals_, totals_of(state, id));
  }
  WEIR_TRY(auto current, state.find<collection_entry>({id, path}));
  if (current)
    change.current_ = std::move(current->value);
  return change;
}

void path_change::drop(const collection_entry& entry, const release_permit& /* permit */, bool keep_content) {
  if (entry.owns_content && !keep_content)
    released_.push_back(entry.content);
}

status path_change::hold(const entry_version& removed) {
  return hold_deletion(state_, after_, removed, when_, t_);
}

/// Gives up a version whose place a newer one takes.
status path_change::overwrite(const entry_version& version, bool is_current, bool keep_content) {
  WEIR_TRY(const auto permit, release_gate::remove_version(version.entry, when_, false));
  drop(version.entry, permit, keep_content);
  if (is_current)
    return {};
  version_writer{totals_, t_}.erase(version, permit);
  return hold(version);
}

/// Makes room for a newer version. The caller overwrites or erases the row of the current entry.
status path_change::supersede(bool keep_content) {
  if (current_)
    uncount(after_, *current_);
  if (policy_.versioning == versioning_state::off)
    return current_ ? overwrite({*current_}, true, keep_content) : status{};
  if (!current_ && totals_.versions == 0) // saves a search for each file of a first upload
    return {};
  WEIR_TRY(auto newest, find_version(state_, after_.id, path_, {}));
  if (newest)
    time_ = time_after(newest->entry, when_);
  if (newest && newest->delete_marker) {
    record_replacement(*newest, time_, when_);
    t_.put<entry_version>(*newest);
  }
  if (policy_.versioning == versioning_state::suspended) {
    WEIR_TRY(const auto unnamed, find_version(state_, after_.id, path_, std::string{null_version}));
    if (unnamed && unnamed->is_current())
      return overwrite(*unnamed, true, keep_content);
    if (unnamed)
      WEIR_CHECK(overwrite(*unnamed, false, false));
  }
  if (current_) {
    auto kept = *current_;
    kept.owns_content = kept.owns_content && !keep_content;
    version_writer{totals_, t_}.keep(std::move(kept), time_, when_);
  }
  return {};
}

status path_change::put(collection_entry& entry) {
  WEIR_CHECK(check_lock_allowed(policy_, entry.headers));
  if (policy_.object_lock) {
    const auto lock = lock_of(entry.headers);
    WEIR_CHECK(check_lock_limits(state_, after_.owner, lock, when_.time));
    if (lock.mode == lock_mode::none)
      WEIR_CHECK(check_lock_limits(state_, after_.owner, policy_));
  }
  set_copies_when_locked(entry, std::nullopt); // a copy of a locked version has it
  WEIR_CHECK(supersede(false));
  const bool has_id = policy_.versioning == versioning_state::on;
  set_version_id(entry.headers, has_id ? version_writer{totals_, t_}.next_sequence(time_) : 0);
  if (policy_.versioning != versioning_state::off)
    entry.modified = time_;
  if (entry.modified == time_) // else it was moved, and keeps its times
    record_writing(entry, when_);
  apply_default_lock(policy_, entry);
  WEIR_CHECK(check_content_lockable(state_, entry));
  const bool keeps_current =
      has_id
      || (policy_.versioning == versioning_state::suspended && current_ && version_id_of(*current_) != null_version);
  if (current_ && !keeps_current && current_->content != entry.content)
    WEIR_CHECK(hold_deletion(state_, after_, {*current_}, {when_.now, std::max(when_.time, entry.modified)}, t_));
  std::erase(released_, entry.content);
  ++after_.entries;
  after_.size += entry.size;
  t_.put(entry, current_ ? &*current_ : nullptr);
  t_.say(event_kind::entry_stored, after_.id.value, after_.owner,
         {fact("path", path_), fact("content", entry.content)});
  return {};
}

result<std::optional<entry_version>> path_change::remove(bool keep_content, bool is_renamed) {
  WEIR_CHECK(supersede(keep_content));
  if (current_ && !is_renamed)
    WEIR_CHECK(hold({*current_}));
  if (current_) {
    t_.erase(*current_).say(event_kind::entry_removed, after_.id.value, after_.owner,
                            {fact("path", path_), fact("content", current_->content)});
    WEIR_CHECK(credentials::revoke_links_to(state_, after_.owner, *current_, false, t_));
  }
  if (policy_.versioning == versioning_state::off)
    return std::optional<entry_version>{};
  auto marker = version_writer{totals_, t_}.add_marker(path_, time_, policy_.versioning == versioning_state::on);
  if (!current_)
    announce({marker, true}, "marked");
  return std::optional{std::move(marker)};
}

status path_change::erase(const found_version& version, const release_permit& permit, bool keep_content) {
  drop(version.entry, permit, keep_content);
  WEIR_CHECK(hold(version.is_current() ? entry_version{version.entry} : static_cast<const entry_version&>(version)));
  version_writer versions{totals_, t_};
  if (version.is_current()) {
    uncount(after_, version.entry);
    t_.erase(version.entry)
        .say(event_kind::entry_removed, after_.id.value, after_.owner,
             {fact("path", path_), fact("content", version.entry.content)});
    WEIR_CHECK(credentials::revoke_links_to(state_, after_.owner, version.entry, true, t_));
  } else {
    versions.erase(version, permit);
    announce(version, "removed");
  }
  if (!version.latest || policy_.versioning == versioning_state::off)
    return {};
  std::optional<entry_version> previous;
  WEIR_CHECK(each_version(state_, after_.id, path_, [&previous](const found_version& v) {
    if (!v.latest)
      previous = v;
    return v.latest;
  }));
  if (previous && previous->delete_marker) {
    clear_replacement(*previous);
    t_.put(*previous);
  } else if (previous) {
    versions.restore(*previous, current_ ? &*current_ : nullptr);
    ++after_.entries;
    after_.size += previous->entry.size;
    t_.say(event_kind::entry_stored, after_.id.value, after_.owner,
           {fact("path", path_), fact("content", previous->entry.content)});
  }
  return {};
}

void path_change::rewrite(const found_version& version) {
  if (version.is_current())
    t_.put(version.entry, &version.entry);
  else
    t_.put<entry_version>(version);
  announce(version, "changed");
}

void path_change::announce(const found_version& version, const char* change) {
  t_.say(event_kind::collection_changed, after_.id.value, after_.owner,
         {fact("name", after_.name), fact("cid", after_.cid), fact("path", path_), fact("version", version.id()),
          fact("change", std::string{change})});
}

result<transaction_builder> path_change::finish() && {
  if (!t_.empty())
    t_.update(before_, after_);
  if (released_.empty())
    return std::move(t_);
  records::transaction_batch batch{state_};
  batch.add(std::move(t_));
  for (const auto& id : released_)
    WEIR_CHECK(batch.add(release_content(batch, id, when_)));
  return std::move(batch).take();
}

/// A user's own token does not qualify, because any API key that can write can create an equal one.
status check_may_weaken_locks(const caller& who) {
  const bool is_s3_key = who.token_hash.starts_with(s3_key_credential({}));
  if (!authorize(who, allow::account_admin) || (!who.admin && !is_s3_key))
    return fail(errc::forbidden, "Only the operator can bypass or weaken a lock, or an S3 key that the operator has "
                                 "created with --bypass-governance.");
  return {};
}

status check_may_release_name(const caller& who, const records::reader& state, const collection_id& id) {
  WEIR_TRY(const auto policy, policy_of(state, id));
  if (policy.default_lock == lock_mode::none || check_may_weaken_locks(who))
    return {};
  return fail(errc::forbidden,
              "Only the operator can rename or delete a collection with a default retention, or reuse its name.",
              id.value);
}

status check_lock_limits(const records::reader& state, const owner_id& owner, const version_lock& lock, unix_ms now) {
  WEIR_TRY(const auto limits, accounts::limits_of(state, owner));
  if (lock.legal_hold)
    WEIR_CHECK(accounts::check_legal_hold(limits));
  const auto length_ms = std::max(lock.until, now).value - now.value;
  return accounts::check_retention(limits, lock.mode, static_cast<std::uint64_t>(length_ms / 1000));
}

status check_lock_limits(const records::reader& state, const owner_id& owner, const collection_policy& policy) {
  WEIR_TRY(const auto limits, accounts::limits_of(state, owner));
  const auto days = std::uint64_t{policy.lock_years} * 365 + policy.lock_days;
  const auto allowed = accounts::check_retention(limits, policy.default_lock, days * 86'400);
  if (allowed)
    return {};
  return fail(allowed.error().code,
              "The default retention of the collection is not allowed. " + allowed.error().message);
}

status check_lock_allowed(const collection_policy& policy, const std::vector<entry_header>& headers) {
  if (const auto lock = lock_of(headers); policy.object_lock || (lock.mode == lock_mode::none && !lock.legal_hold))
    return {};
  return fail(errc::precondition, "The collection has no object lock. Turn it on first.");
}

status check_content_lockable(const records::reader& state, const collection_entry& entry) {
  if (const auto lock = lock_of(entry.headers); lock.mode == lock_mode::none && !lock.legal_hold)
    return {};
  return datasets::check_not_managed(state, entry.content, "It cannot be locked.");
}

result<transaction_builder> remove_version(const records::reader& state, const found_version& version,
                                           const release_permit& permit, const change_time& when, bool keep_content) {
  WEIR_TRY(auto change, path_change::begin(state, version.entry.collection, version.entry.path, when));
  WEIR_CHECK(change.erase(version, permit, keep_content));
  return std::move(change).finish();
}

result<transaction_builder> remove_unwanted_version(const records::reader& state, const found_version& version,
                                                    const change_time& when, bool bypass_governance,
                                                    bool keep_content) {
  WEIR_TRY(const auto permit, release_gate::remove_version(version.entry, when, bypass_governance));
  return remove_version(state, version, permit, when, keep_content);
}

/// The old versions go first, so that none of them becomes current.
result<transaction_builder> purge_some(const records::reader& state, const collection_id& id, const change_time& when,
                                       bool keep_contents, bool bypass_governance) {
  constexpr std::size_t step = 500;
  std::vector<found_version> versions;
  auto take = [&versions](stored<entry_version> old) {
    versions.push_back({std::move(old.value), false});
    return versions.size() < step;
  };
  WEIR_CHECK(state.each<entry_version>(take, {records::encode_prefix(id), {}}));
  WEIR_TRY(auto page, list(state, id, {{}, {}, {}, step - versions.size()}));
  for (auto& entry : page.entries)
    versions.push_back({{std::move(entry)}, true});
  records::transaction_batch batch{state};
  for (const auto& version : versions)
    WEIR_CHECK(batch.add(remove_unwanted_version(batch, version, when, bypass_governance, keep_contents)));
  return std::move(batch).take();
}

result<std::vector<std::string>> paths_in_the_way(const records::reader& state, const collection_id& id,
                                                  const std::string& path, std::size_t limit) {
  std::vector<std::string> paths;
  for (auto slash = path.find('/'); slash != std::string::npos && paths.size() < limit;
       slash = path.find('/', slash + 1)) {
    WEIR_TRY(const auto file, state.find<collection_entry>({id, path.substr(0, slash)}));
    if (file)
      paths.push_back(file->value.path);
  }
  if (path.empty() || path.ends_with('/'))
    return paths;
  WEIR_TRY(const auto below, list(state, id, {path + '/', {}, {}, limit - paths.size()}));
  for (const auto& entry : below.entries)
    paths.push_back(entry.path);
  return paths;
}

result<transaction_builder> remove_entries_in_the_way(const records::reader& state, const collection_id& id,
                                                      const std::string& path, const change_time& when) {
  WEIR_TRY(const auto paths, paths_in_the_way(state, id, path, 500));
  records::transaction_batch batch{state};
  for (const auto& each : paths)
    WEIR_CHECK(batch.add(remove_entry(batch, id, each, false, when)));
  return std::move(batch).take();
}

} // namespace weir::collections
