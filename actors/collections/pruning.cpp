#include "actors/collections/pruning.hpp"

#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/checks/requests.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/version_release.hpp"
#include "storage/records/groups/set_counts.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>
#include <deque>
#include <set>

namespace weir::collections {

namespace {

constexpr std::size_t max_pruned_at_once = 500, max_scanned_paths = 10'000;

/// So many of the newer versions that stay are compared with one that is due: the newest, and those nearest to it.
constexpr std::size_t max_compared_versions = 16;

/// One pass removes at most this many delete markers from the end of a path's history.
constexpr std::size_t max_trailing_markers = 20'000;

/// The rules do not distinguish numbers of newer files from this one on.
std::size_t max_counted_files(const collection_policy& policy) {
  std::size_t count = policy.keep.last;
  for (const auto& rule : policy.lifecycle)
    if (rule.newer_noncurrent != 0)
      count = std::max(count, std::size_t{rule.newer_noncurrent} + 1);
  return count;
}

bool expires_current_files(const lifecycle_rule& rule) {
  return rule.enabled && (rule.expire_days != 0 || rule.expire_date.value != 0);
}

bool is_busy_version(const collection_entry& entry) {
  return header_of(entry.headers, folder_sync::change_stamp_header) == folder_sync::busy_stamp;
}

struct kept_version {
  content_id content;
  std::optional<std::uint64_t> sequence; ///< unset for the current file
  bool is_busy = false;
};

struct permitted_version {
  found_version version;
  release_permit permit;
};

/// The runs of a collection that stay whole until a later one is safe.
class spared_runs {
public:
  /// Without the catalog no run becomes safe, so only the run before a loss is spared.
  static result<spared_runs> of(const domain& env, const records::reader& state, const collection_id& id) {
    spared_runs made{state};
    WEIR_TRY(const auto settings, effective_archive_settings(state, env.archive.get()));
    if (settings.has_catalog()) {
      WEIR_TRY(made.ends_, spared_run_ends(state, id));
    }
    WEIR_TRY(const auto marks, marks_of(state, id));
    WEIR_TRY(const auto before_loss, state.find<sync_run>({id, ~marks.loss.spared_run}));
    made.before_loss_ = before_loss ? before_loss->value.ended : unix_ms{};
    return made;
  }

  /// Whether the run before an open `coverage_loss` has left it. No budget ends that.
  bool precedes_loss(const entry_version& old) const {
    return before_loss_.value != 0 && old.entry.modified <= before_loss_ && before_loss_ < old.replaced;
  }

  /// A deleted file is not spared while the collection waits for a rent budget, because its rent could keep every later
  /// run from becoming safe. Its held deletion keeps the copies until then.
  result<bool> keeps(const entry_version& old, bool is_deleted) {
    if (std::ranges::none_of(ends_, [&old](unix_ms end) { return old.entry.modified <= end && end < old.replaced; }))
      return false;
    WEIR_TRY(const bool is_held, is_deleted ? has_held_deletion(state_, old.entry.content) : result<bool>{false});
    if (is_held && !std::exchange(has_read_budget_, true))
      WEIR_CHECK(read_budget(old.entry.collection));
    return !is_held || !is_over_budget_;
  }

private:
  explicit spared_runs(const records::reader& state) : state_{state} {}

  status read_budget(const collection_id& id) {
    return records::each_collection_share(state_, id, [this](const records::collection_share& share) -> result<bool> {
      const auto key = share.group.value.empty() ? share.content.value : records::set_key(share.group);
      WEIR_TRY(const auto set, records::find_set(state_, std::string_view{key}));
      if (!set || !holds_back_deletions(set->sample))
        return true;
      WEIR_TRY(const auto places, places_of(state_, set->sample.id));
      for (const auto& at : places.parts) {
        WEIR_TRY(const auto p, state_.get<piece>(at.piece));
        is_over_budget_ = is_over_budget_ || (p.value.providers.is_warm() && p.value.problem.code == errc::over_budget);
      }
      return !is_over_budget_;
    });
  }

  const records::reader& state_;
  std::vector<unix_ms> ends_;
  unix_ms before_loss_{};
  bool has_read_budget_ = false, is_over_budget_ = false;
};

/// Decides what is due at one path, from its versions in the order of `each_version`.
class prune_plan {
public:
  prune_plan(const domain& env, const records::reader& state, const collection_policy& policy, const change_time& now,
             spared_runs& spared)
      : state_{state}, gate_{env, state}, policy_{policy}, now_{now}, spared_{spared} {}

  /// Reads the whole history once, and appends the ranges that have something due, newest first.
  status search(const std::string& path, std::vector<version_range>& found) {
    ranges_.push_back({path});
    std::size_t count = 0;
    status considered;
    WEIR_CHECK(each_version(state_, policy_.collection, path, [&](found_version v) {
      const auto sequence = v.sequence;
      considered = consider(std::move(v));
      if (++count % max_pruned_at_once == 0) {
        ranges_.back().last = sequence;
        ranges_.push_back({path, sequence, 0, kept_sequences()});
      }
      return considered.ok();
    }));
    WEIR_CHECK(considered ? settle_markers(true) : considered);
    if (expiry)
      due_ranges_.insert(0);
    for (const auto index : due_ranges_)
      found.push_back(std::move(ranges_[index]));
    return {};
  }

  /// Fills `removals`. Its cost does not depend on the length of the history.
  status decide(const version_range& range) {
    std::size_t count = 0;
    bool at_end = true;
    status considered;
    const auto visit = [&](found_version v) {
      // The first range grows with every write since the search.
      at_end = (v.is_current() || v.sequence >= range.last) && ++count <= 2 * max_pruned_at_once;
      if (at_end)
        considered = consider(std::move(v));
      return at_end && considered.ok();
    };
    WEIR_TRY(const bool has_newer, range.below == 0 ? result<bool>{false} : note_newer_versions(range));
    WEIR_CHECK(has_newer ? each_old_version(state_, policy_.collection, range.path, range.below, false, visit)
                         : each_version(state_, policy_.collection, range.path, visit));
    return considered ? settle_markers(at_end) : considered;
  }

  std::vector<permitted_version> removals; ///< a delete marker follows what it hides
  std::optional<release_permit> expiry;    ///< of the current file
  prune_outcome due;

private:
  /// Reads as many of the versions before the range as the rules need. Returns whether there are any.
  result<bool> note_newer_versions(const version_range& range) {
    const auto enough = max_counted_files(policy_);
    bool has_newer = false;
    WEIR_CHECK(each_version(state_, policy_.collection, range.path, [&](const found_version& v) {
      if (!v.is_current() && v.sequence < range.below)
        return false;
      has_newer = true;
      is_deleted_ = is_deleted_ || (v.latest && v.delete_marker);
      if (v.is_current())
        note_kept(v.entry);
      if (!v.delete_marker)
        newer_.add(v.is_current());
      return newer_.all < enough;
    }));
    for (const auto sequence : range.kept) {
      WEIR_TRY(const auto kept, state_.find<entry_version>({policy_.collection, range.path, ~sequence}));
      if (kept)
        note_kept(kept->value.entry, sequence);
    }
    return has_newer;
  }

  /// Asks the gate, and notes what a version that stays is waiting for.
  result<std::optional<release_permit>> ask(const expiring_version& version) {
    WEIR_TRY(const auto decision, gate_.expire_version(version, now_));
    prune_outcome waiting{.next = decision.retry_at,
                          .next_head = decision.retry_at_head,
                          .waits_for_copies = decision.waits_for_copies,
                          .to_check = decision.release.to_check};
    if (!decision.release.held_because.empty()) {
      waiting.held = 1;
      waiting.held_because = version.entry.path + ": " + decision.release.held_because;
    }
    add_outcome(due, waiting);
    return decision.release.permit;
  }

  status consider(found_version v) {
    if (v.delete_marker) {
      is_deleted_ = is_deleted_ || v.latest;
      if (markers_.size() == max_trailing_markers)
        markers_.pop_front();
      markers_.push_back(std::move(v));
      return {};
    }
    const bool is_current = v.is_current();
    WEIR_CHECK(is_current ? consider_current(v.entry) : consider_old(std::move(v)));
    newer_.add(is_current);
    return {};
  }

  status consider_current(const collection_entry& entry) {
    if (const auto end = expiry_of(policy_, entry)) {
      WEIR_TRY(expiry, ask({.entry = entry, .due = end->time, .lead = lead_when_written(entry), .is_current = true}));
    }
    due.expired = expiry ? 1 : 0;
    note_kept(entry);
    return {};
  }

  status consider_old(found_version old) {
    if (const auto time = removal_time(policy_, old, newer_, now_); time && !is_last_undisturbed(old.entry)) {
      const auto newer = successors_of(old.entry);
      WEIR_TRY(const auto permit, ask({old.entry, newer, *time, head_when_replaced(old).lead}));
      WEIR_TRY(const bool is_spared, permit ? spared_.keeps(old, is_deleted_) : result<bool>{false});
      if (permit && spared_.precedes_loss(old)) {
        add_outcome(due, {.held = 1,
                          .held_because = old.entry.path
                                          + ": Its run stays whole until the backup covers as much again, or until "
                                            "`weir collection acknowledge`."});
      } else if (is_spared) {
        add_outcome(due,
                    {.held = 1, .held_because = old.entry.path + ": Its run stays whole until a later run is safe."});
        due.waits_for_copies = due.waits_for_copies || is_deleted_; // a budget may refuse them later
      } else if (permit) {
        remove(std::move(old), *permit);
        return {};
      }
    }
    note_kept(old.entry, old.sequence);
    return settle_markers(false);
  }

  /// A busy version may be unusable, so the undisturbed one before it stays for as long as it does.
  bool is_last_undisturbed(const collection_entry& old) const {
    return !is_busy_version(old) && !kept_.empty() && std::ranges::all_of(kept_, &kept_version::is_busy);
  }

  /// The contents that can take the place of an old version. Empty if the path was deleted, and so needs none.
  std::vector<content_id> successors_of(const collection_entry& old) const {
    std::vector<content_id> contents;
    const bool is_busy = is_busy_version(old);
    for (const auto& kept : kept_)
      if (!is_deleted_ && (is_busy || !kept.is_busy))
        contents.push_back(kept.content);
    return contents;
  }

  /// At the limit it forgets a busy version first, because that cannot succeed an undisturbed one.
  void note_kept(const collection_entry& entry, std::optional<std::uint64_t> sequence = {}) {
    if (kept_.size() == max_compared_versions) {
      const auto busy = std::ranges::find_if(kept_.begin() + 1, kept_.end(), &kept_version::is_busy);
      kept_.erase(busy == kept_.end() ? kept_.begin() + 1 : busy);
    }
    kept_.push_back({entry.content, sequence, is_busy_version(entry)});
  }

  std::vector<std::uint64_t> kept_sequences() const {
    std::vector<std::uint64_t> sequences;
    for (const auto& kept : kept_)
      if (kept.sequence)
        sequences.push_back(*kept.sequence);
    return sequences;
  }

  /// When a delete marker goes that hides nothing.
  std::optional<unix_ms> marker_removal_time(const found_version& marker) const {
    if (!policy_.keep.keeps_all())
      return unix_ms{};
    return marker.latest ? marker_expiry(policy_, marker.entry) : noncurrent_expiry(policy_, marker, newer_.old);
  }

  /// Decides on the delete markers since the last file that stays. Those at the end of the history hide nothing.
  /// Without the others, a listing of the past would show a deleted file.
  status settle_markers(bool at_end) {
    for (; at_end && !markers_.empty(); markers_.pop_back()) {
      const auto time = marker_removal_time(markers_.back());
      if (!time)
        break;
      WEIR_TRY(const auto permit, ask({.entry = markers_.back().entry, .due = *time}));
      if (!permit)
        break;
      remove(std::move(markers_.back()), *permit);
    }
    markers_.clear();
    return {};
  }

  void remove(found_version v, const release_permit& permit) {
    ++due.versions;
    due.size += v.entry.size;
    if (ranges_.empty())
      return removals.push_back({std::move(v), permit});
    const auto is_newer = [&v](const version_range& range) { return range.last > v.sequence; };
    due_ranges_.insert(static_cast<std::size_t>(std::ranges::partition_point(ranges_, is_newer) - ranges_.begin()));
  }

  const records::reader& state_;
  release_gate gate_;
  const collection_policy& policy_;
  const change_time& now_;
  spared_runs& spared_;
  newer_files newer_; ///< than the next version
  bool is_deleted_ = false;
  std::vector<kept_version> kept_; ///< newer versions that stay
  std::deque<found_version> markers_;
  std::vector<version_range> ranges_; ///< only during a search
  std::set<std::size_t> due_ranges_;
};

result<transaction_builder> expire_entry(const records::reader& state, const collection_id& id, const std::string& path,
                                         const release_permit& /* permit */, const change_time& when) {
  return remove_entry(state, id, path, false, when);
}

void keep_earlier_time(unix_ms& time, unix_ms other) {
  if (other.value != 0 && (time.value == 0 || other < time))
    time = other;
}

} // namespace

bool has_expiry(const collection_policy& policy) {
  return !policy.lifecycle.empty() || (policy.versioning != versioning_state::off && !policy.keep.keeps_all());
}

void add_outcome(prune_outcome& sum, const prune_outcome& part) {
  sum.versions += part.versions;
  sum.size += part.size;
  sum.expired += part.expired;
  sum.held += part.held;
  if (sum.held_because.empty())
    sum.held_because = part.held_because;
  keep_earlier_time(sum.next, part.next);
  keep_earlier_time(sum.next_head, part.next_head);
  sum.waits_for_copies = sum.waits_for_copies || part.waits_for_copies;
  for (const auto& id : part.to_check)
    if (sum.to_check.size() < confirm_pieces::max_pieces)
      sum.to_check.insert(id);
}

result<prune_scan> find_due_paths(const domain& env, const records::reader& state, const collection_policy& policy,
                                  const std::string& after, const change_time& now) {
  if (!has_expiry(policy))
    return prune_scan{};
  WEIR_TRY(auto spared, spared_runs::of(env, state, policy.collection));
  prune_scan scan{.next = after};
  path_cursor paths{state, policy.collection, {}, std::ranges::none_of(policy.lifecycle, expires_current_files)};
  for (std::size_t scanned = 0; scanned < max_scanned_paths && scan.paths.size() < max_pruned_at_once; ++scanned) {
    WEIR_TRY(scan.next, paths.next(scan.next));
    if (scan.next.empty())
      break;
    prune_plan plan{env, state, policy, now, spared};
    WEIR_CHECK(plan.search(scan.next, scan.paths));
    add_outcome(scan.due, plan.due);
  }
  return scan;
}

result<transaction_builder> prune_paths(const domain& env, const records::reader& state, const collection_id& id,
                                        std::vector<version_range>& paths, const change_time& when,
                                        prune_outcome& removed) {
  removed = {};
  WEIR_TRY(const auto policy, policy_of(state, id));
  WEIR_TRY(auto spared, spared_runs::of(env, state, id));
  records::transaction_batch batch{state};
  std::vector<entry_version> gone;
  // The oldest range goes first, so that the delete markers of the next one are then at the end of the history.
  while (!paths.empty() && removed.versions + removed.expired < max_pruned_at_once) {
    prune_plan plan{env, batch, policy, when, spared};
    WEIR_CHECK(plan.decide(paths.back()));
    for (const auto& [version, permit] : plan.removals) {
      WEIR_CHECK(batch.add(remove_version(batch, version, permit, when)));
      add_outcome(removed, {1, version.entry.size});
      gone.push_back(version);
    }
    if (plan.expiry)
      WEIR_CHECK(batch.add(expire_entry(batch, id, paths.back().path, *plan.expiry, when)));
    removed.expired += plan.due.expired;
    paths.pop_back();
  }
  WEIR_CHECK(batch.add(mark_thinned_runs(batch, id, gone)));
  return std::move(batch).take();
}

} // namespace weir::collections
