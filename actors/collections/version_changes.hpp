#pragma once
// Transactions that change the versions of one path, as plain functions of the records.
#include "actors/collections/version_reads.hpp"

namespace weir::collections {

/// Joins the steps of one change to a path. `finish` updates the collection's totals, and removes each content that
/// has lost its last entry or version if that one owned it.
class path_change {
public:
  /// `state` outlives the change.
  static result<path_change> begin(const records::reader& state, const collection_id& id, const std::string& path,
                                   const change_time& when);

  const collection& parent() const { return after_; }
  const collection_policy& policy() const { return policy_; }
  const std::optional<collection_entry>& current() const { return current_; }

  /// Makes `entry` current, and gives it its version id and the default retention.
  status put(collection_entry& entry);
  /// Deletes the current entry, if there is one. Returns the delete marker if the collection keeps versions. The old
  /// path of a renamed file is no deletion that a recovery would have to undo.
  result<std::optional<entry_version>> remove(bool keep_content, bool is_renamed = false);
  /// Removes a version for good. If it was the newest, the one before it takes its place.
  status erase(const found_version& version, const release_permit& permit, bool keep_content);
  /// Writes new headers of a version, which stays the same version.
  void rewrite(const found_version& version);

  transaction_builder& transaction() { return t_; }
  result<transaction_builder> finish() &&;

private:
  path_change(const records::reader& state, std::string path, const change_time& when)
      : state_{state}, path_{std::move(path)}, when_{when}, time_{when.time} {}

  status supersede(bool keep_content);
  status overwrite(const entry_version& version, bool is_current, bool keep_content);
  void drop(const collection_entry& entry, const release_permit& permit, bool keep_content);
  status hold(const entry_version& removed);
  void announce(const found_version& version, const char* change);

  const records::reader& state_;
  std::string path_;
  change_time when_;
  unix_ms time_; ///< that the versions get; see `time_after`
  stored<collection> before_;
  collection after_;
  collection_policy policy_;
  version_totals totals_;
  std::optional<collection_entry> current_;
  transaction_builder t_;
  std::vector<content_id> released_; ///< contents that a removed version owned
};

/// Whether a caller may bypass governance retention, lift a legal hold or weaken the default retention.
/// errc::forbidden.
status check_may_weaken_locks(const caller& who);
/// Renaming or deleting a collection with a default retention weakens it, because clients write to a name.
status check_may_release_name(const caller& who, const records::reader& state, const collection_id& id);
/// Checks a lock that is set at `now` against the limits of the collection's owner.
status check_lock_limits(const records::reader& state, const owner_id& owner, const version_lock& lock, unix_ms now);
/// The same for the default retention.
status check_lock_limits(const records::reader& state, const owner_id& owner, const collection_policy& policy);
/// errc::precondition if the headers have a lock and the collection has no object lock.
status check_lock_allowed(const collection_policy& policy, const std::vector<entry_header>& headers);
/// errc::precondition if the entry has a lock and its content is a data set's, whose replications decide its copies.
status check_content_lockable(const records::reader& state, const collection_entry& entry);

result<transaction_builder> remove_version(const records::reader& state, const found_version& version,
                                           const release_permit& permit, const change_time& when,
                                           bool keep_content = false);
/// The same for a caller's request, which asks the release gate first. errc::forbidden for a locked version.
result<transaction_builder> remove_unwanted_version(const records::reader& state, const found_version& version,
                                                    const change_time& when, bool bypass_governance = false,
                                                    bool keep_content = false);

/// One step of emptying a collection: removes up to 500 versions for good. The transaction is empty when none is left.
result<transaction_builder> purge_some(const records::reader& state, const collection_id& id, const change_time& when,
                                       bool keep_contents, bool bypass_governance);

/// Up to `limit` entries that a file system could not hold beside `path`: a file where it needs a folder, and what is
/// in a folder of its own name.
result<std::vector<std::string>> paths_in_the_way(const records::reader& state, const collection_id& id,
                                                  const std::string& path, std::size_t limit);
/// Deletes up to 500 of them. The transaction is empty when there are none.
result<transaction_builder> remove_entries_in_the_way(const records::reader& state, const collection_id& id,
                                                      const std::string& path, const change_time& when);

} // namespace weir::collections
