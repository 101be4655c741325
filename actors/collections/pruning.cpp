#include "actors/collections/pruning.hpp"

#include "actors/collections/expiry_rules.hpp"
#include "storage/records/transaction_batch.hpp"

namespace weir::collections {

namespace {

constexpr std::size_t max_pruned_at_once = 500, max_scanned_paths = 10'000;

/// Decides what is due at one path, from its versions in the order of `each_version`.
class prune_plan {
public:
  prune_plan(const collection_policy& policy, unix_ms now) : policy_{policy}, now_{now} {}

  static result<prune_plan> make(const records::reader& state, const collection_policy& policy, const std::string& path,
                                 unix_ms now) {
    prune_plan plan{policy, now};
    WEIR_CHECK(each_version(state, policy.collection, path, [&plan](found_version v) {
      plan.consider(std::move(v));
      return true;
    }));
    plan.settle_markers(true);
    return plan;
  }

  std::vector<found_version> removals; ///< the first `max_pruned_at_once`; a delete marker follows what it hides
  prune_outcome due;

private:
  bool is_due(std::optional<unix_ms> time) {
    if (time && *time > now_)
      add_outcome(due, {.next = *time});
    return time && *time <= now_;
  }

  std::optional<unix_ms> removal_time(const found_version& old) const {
    auto time = noncurrent_expiry(policy_, old, old_files_);
    if (!policy_.keep.keeps_all() && files_ >= policy_.keep.last) {
      const auto end = retention_end(policy_.keep, old.entry.modified, old.replaced);
      time = std::min(end, time.value_or(end));
    }
    const auto lock = lock_of(old.entry.headers);
    if (!time || lock.legal_hold)
      return std::nullopt;
    return std::max(*time, lock.until);
  }

  void consider(found_version v) {
    if (v.delete_marker) {
      if (markers_.size() < max_pruned_at_once)
        markers_.push_back(std::move(v));
      return;
    }
    const bool is_current = v.is_current();
    if (is_current) {
      const auto expiry = expiry_of(policy_, v.entry);
      due.expired = expiry && is_due(expiry->time) ? 1 : 0;
    } else if (is_due(removal_time(v))) {
      remove(std::move(v));
    } else {
      settle_markers(false);
    }
    ++files_;
    old_files_ += is_current ? 0 : 1;
  }

  /// Decides on the delete markers since the last file that stays. Those at the end of the history hide nothing.
  void settle_markers(bool at_end) {
    bool older_stays = !at_end;
    for (; !markers_.empty(); markers_.pop_back()) {
      auto& marker = markers_.back();
      bool goes = !older_stays && !policy_.keep.keeps_all();
      if (!goes && !marker.latest) // without it, a listing of the past would show the deleted file
        goes = !older_stays && is_due(noncurrent_expiry(policy_, marker, old_files_));
      else if (!goes && !older_stays)
        goes = is_due(marker_expiry(policy_, marker.entry));
      older_stays = older_stays || !goes;
      if (goes)
        remove(std::move(marker));
    }
  }

  void remove(found_version v) {
    ++due.versions;
    due.size += v.entry.size;
    if (removals.size() < max_pruned_at_once)
      removals.push_back(std::move(v));
  }

  const collection_policy& policy_;
  unix_ms now_;
  std::size_t files_ = 0, old_files_ = 0; ///< that are newer than the next version
  std::vector<found_version> markers_;
};

} // namespace

bool has_expiry(const collection_policy& policy) {
  return !policy.lifecycle.empty() || (policy.versioning != versioning_state::off && !policy.keep.keeps_all());
}

void add_outcome(prune_outcome& sum, const prune_outcome& part) {
  sum.versions += part.versions;
  sum.size += part.size;
  sum.expired += part.expired;
  if (part.next.value != 0 && (sum.next.value == 0 || part.next < sum.next))
    sum.next = part.next;
}

result<prune_scan> find_due_paths(const records::reader& state, const collection_id& id, const std::string& after,
                                  unix_ms now) {
  prune_scan scan{.next = after};
  WEIR_TRY(const auto policy, policy_of(state, id));
  if (!has_expiry(policy))
    return prune_scan{};
  path_cursor paths{state, id, {}, policy.lifecycle.empty()};
  for (std::size_t scanned = 0; scanned < max_scanned_paths && scan.paths.size() < max_pruned_at_once; ++scanned) {
    WEIR_TRY(scan.next, paths.next(scan.next));
    if (scan.next.empty())
      break;
    WEIR_TRY(const auto plan, prune_plan::make(state, policy, scan.next, now));
    add_outcome(scan.due, plan.due);
    if (plan.due.versions + plan.due.expired != 0)
      scan.paths.push_back(scan.next);
  }
  return scan;
}

result<transaction_builder> prune_paths(const records::reader& state, const collection_id& id,
                                        std::vector<std::string>& paths, const change_time& when,
                                        prune_outcome& removed) {
  removed = {};
  WEIR_TRY(const auto policy, policy_of(state, id));
  records::transaction_batch batch{state};
  while (!paths.empty() && removed.versions + removed.expired < max_pruned_at_once) {
    WEIR_TRY(const auto plan, prune_plan::make(batch, policy, paths.back(), when.time));
    for (const auto& version : plan.removals) {
      WEIR_CHECK(batch.add(remove_version(batch, version, when)));
      add_outcome(removed, {1, version.entry.size});
    }
    if (plan.due.expired != 0)
      WEIR_CHECK(batch.add(remove_entry(batch, id, paths.back(), false, when)));
    removed.expired += plan.due.expired;
    if (plan.removals.size() == plan.due.versions)
      paths.pop_back();
  }
  return std::move(batch).take();
}

} // namespace weir::collections
