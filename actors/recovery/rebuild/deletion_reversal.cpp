// Makes each collection consistent: undoes the held deletions that followed a write which does not come back, and
// removes the versions that the lost node pruned after it wrote the catalog.
#include "actors/collections/sync_runs.hpp"
#include "actors/collections/version_reads.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/recovery/rebuild/counted_warning.hpp"
#include "actors/recovery/rebuild/gap_repair.hpp"
#include "actors/recovery/rebuild/staged_records.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "storage/records/sync_run_table.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

enum class content_fate : std::uint8_t {
  readable,
  sealing,  ///< providers have deals for all of it, but some are not active yet
  unstored, ///< it never had its copies
  deleted,  ///< the lost node removed its warm copies after the catalog was written
  ended,    ///< it had its copies, and has lost them
};

bool is_with_providers(content_fate fate) {
  return fate <= content_fate::sealing;
}

class deletion_reverser {
public:
  explicit deletion_reverser(const step_context& c) : c_{c}, staged_{c.writer}, when_{c.chain.head, c.chain.time} {}

  /// Returns the collections whose totals have to be counted again.
  result<std::set<collection_id>> run() {
    WEIR_CHECK(find_missing_writes());
    for (const auto& [id, time] : first_missing_)
      WEIR_CHECK(reverse_from(id, time));
    for (const auto& [id, fate] : absent_)
      WEIR_CHECK(settle_entries_of(id, fate));
    for (const auto& [id, paths] : thinned_paths_)
      WEIR_CHECK(remove_pruned_versions(id, paths));
    WEIR_CHECK(staged_.commit());
    if (c_.found.undeleted_count > 0)
      c_.found.warn("undone-deletions", "Some deleted or overwritten files are back, because earlier writes to their "
                                        "collections were lost and may have been meant to replace them.");
    pathless_.report_to(c_.found, "undone-overwrites", "These overwritten contents are back without a path",
                        "Earlier writes to their collections were lost. Remove those that you do not need.");
    return std::move(changed_);
  }

private:
  bool is_readable(const std::vector<placement>& parts) const {
    const auto is_active = [](const chain_deal& d) { return d.sector_start != no_epoch; };
    return c_.is_stored(parts) && std::ranges::all_of(parts, [&](const placement& at) {
             return std::ranges::any_of(c_.pieces.all().at(at.piece).deals, is_active);
           });
  }

  /// Whether the payer has removed each missing part. A piece leaves a data set that still runs only with its
  /// signature.
  result<bool> was_deleted_by_payer(const content_places& places) const {
    const auto has_running_set = [this](const deal& d) {
      return d.is_warm() && std::ranges::any_of(c_.search.warm_sets(), [&d](const warm::stored_set& listed) {
               return listed.set.id == d.warm.data_set && listed.set.end == no_epoch;
             });
    };
    for (const auto& at : places.parts) {
      if (c_.is_stored(at.piece))
        continue;
      WEIR_TRY(auto deals, deals_of_piece(staged_.state(), at.piece));
      std::erase_if(deals, [](const deal& d) { return grade(d).stage < copy_stage::activated; });
      if (deals.empty() || !std::ranges::all_of(deals, has_running_set))
        return false;
    }
    return !places.parts.empty() && places.parts.size() == places.parts.front().parts;
  }

  result<content_fate> fate_of(const content& record) const {
    WEIR_TRY(const auto places, places_of(staged_.state(), record.id));
    if (is_readable(places.parts))
      return content_fate::readable;
    if (c_.is_stored(places.parts))
      return content_fate::sealing;
    if (c_.is_stored(parts_before_move(places)))
      return content_fate::readable;
    WEIR_TRY(const bool was_deleted, was_deleted_by_payer(places));
    if (was_deleted)
      return content_fate::deleted;
    const bool was_placed = record.state == content_state::active || record.state == content_state::degraded;
    return was_placed ? content_fate::ended : content_fate::unstored;
  }

  result<content_fate> fate_of(const content_id& id) const {
    WEIR_TRY(const auto record, staged_.find<content>(id));
    return record ? fate_of(*record) : result<content_fate>{content_fate::ended};
  }

  status note_if_missing(const content& record) {
    auto known = groups_.find(record.group);
    WEIR_TRY(const auto fate, known == groups_.end() ? fate_of(record) : result<content_fate>{known->second});
    if (!record.group.value.empty())
      groups_.emplace(record.group, fate);
    if (fate == content_fate::readable || !collections::holds_back_deletions(record))
      return {};
    WEIR_TRY(auto entries, collections::entries_of(staged_.state(), record.id));
    if (!entries.empty() && (fate == content_fate::unstored || fate == content_fate::deleted))
      absent_.emplace_back(record.id, fate);
    WEIR_TRY(const auto versions, collections::versions_of(staged_.state(), record.id));
    if (fate == content_fate::deleted) {
      for (const auto& old : versions)
        thinned_paths_[old.entry.collection].insert(old.entry.path);
      return {};
    }
    for (const auto& old : versions)
      entries.push_back(old.entry);
    for (const auto& entry : entries) {
      const auto time = collections::time_of_write(record, entry, when_.time);
      auto& first = first_missing_.try_emplace(entry.collection, time).first->second;
      first = std::min(first, time);
    }
    return {};
  }

  status find_missing_writes() {
    status outcome;
    const auto state = c_.writer.state();
    WEIR_CHECK(state->each<content>([&](const stored<content>& row) {
      if (row.value.state != content_state::removed)
        outcome = note_if_missing(row.value);
      return outcome.ok();
    }));
    return outcome;
  }

  /// The newest deletion comes first, so that a path gets its newest file. The deletions that count keep their records,
  /// and the node releases them after `weir resume`.
  status reverse_from(const collection_id& id, unix_ms first_missing) {
    const auto comes_back = [this](const content_id& removed) -> result<bool> {
      WEIR_TRY(const auto fate, fate_of(removed));
      return fate == content_fate::readable;
    };
    WEIR_TRY(const auto from, collections::first_uncounted_time(staged_.state(), id, first_missing, comes_back));
    std::vector<std::tuple<unix_ms, unix_ms, records::table_of<held_deletion>::key_type>> order;
    const auto add = [&](const stored<held_deletion>& row) {
      if (row.value.time >= from)
        order.emplace_back(row.value.time, row.value.removed.entry.modified,
                           records::table_of<held_deletion>::key(row.value));
    };
    WEIR_CHECK(staged_.state().each<held_deletion>(add, {records::encode_prefix(id), {}}));
    std::ranges::sort(order, std::greater{});
    for (const auto& [time, written, key] : order) {
      WEIR_TRY(const auto deletion, staged_.state().get<held_deletion>(key));
      WEIR_CHECK(reverse(deletion.value.removed));
      transaction_builder t;
      collections::erase_held_deletion(deletion.value, t);
      staged_.add(std::move(t));
      WEIR_CHECK(staged_.commit_if_full());
    }
    return {};
  }

  status reverse(const entry_version& removed) {
    WEIR_TRY(const bool is_back, revive(removed.entry.content));
    if (!is_back)
      return {};
    if (removed.sequence != 0)
      return restore_version(removed);
    const auto& entry = removed.entry;
    WEIR_TRY(const auto current, staged_.find<collection_entry>({entry.collection, entry.path}));
    WEIR_TRY(const auto fate, current ? fate_of(current->content) : result<content_fate>{content_fate::unstored});
    const auto own = collections::sequence_in(collections::version_id_of(entry)).value_or(0);
    // Removing the newest version made the one before it current.
    if (!is_with_providers(fate) || (own != 0 && current->modified < entry.modified))
      return make_current(entry, current);
    WEIR_TRY(const auto kept, staged_.find<entry_version>({entry.collection, entry.path, ~own}));
    if (own != 0 && !kept) {
      entry_version old{entry, own};
      collections::record_replacement(old, current->modified, when_);
      return restore_version(old);
    }
    WEIR_TRY(const bool has_path, collections::is_in_collection(staged_.state(), entry.content));
    if (!has_path)
      pathless_.add(entry.content.value + " (" + entry.path + ")");
    return {};
  }

  /// Returns false if providers do not have the content, or if it had terms of its own and has lost them.
  result<bool> revive(const content_id& id) {
    WEIR_TRY(auto record, staged_.find<content>(id));
    WEIR_TRY(const auto fate, fate_of(id));
    if (!record || !is_with_providers(fate))
      return false;
    if (record->state != content_state::removed)
      return true;
    if (record->terms.own)
      return false;
    std::erase_if(record->life, [](const moment& m) { return content_state{m.state} == content_state::removed; });
    reach(*record, content_state::packed, when_.now, when_.time);
    WEIR_CHECK(staged_.put(*record));
    WEIR_TRY(const auto places, places_of(staged_.state(), id));
    for (const auto& at : places.parts) {
      WEIR_TRY(auto in, staged_.find<piece>(at.piece));
      if (in && in->state == piece_state::retired) {
        in->state = piece_state::built;
        WEIR_CHECK(staged_.put(*in));
      }
    }
    return true;
  }

  /// The newest old version or delete marker of the path for which `matches` is true.
  template <class Predicate>
  result<std::optional<entry_version>> newest_version(const collection_entry& at, Predicate matches) const {
    std::optional<entry_version> found;
    const auto take = [&](stored<entry_version> row) {
      if (matches(row.value))
        found = std::move(row.value);
      return !found;
    };
    WEIR_CHECK(staged_.state().each<entry_version>(take, {records::encode_prefix(at.collection, at.path), {}}));
    return found;
  }

  result<std::optional<entry_version>> newest_version(const collection_entry& at) const {
    return newest_version(at, [](const entry_version&) { return true; });
  }

  /// When the next version or delete marker of the path was written. Unset if there is none.
  result<std::optional<unix_ms>> time_of_successor(const entry_version& old) const {
    WEIR_TRY(const auto current, staged_.find<collection_entry>({old.entry.collection, old.entry.path}));
    auto time = current ? std::optional{current->modified} : std::nullopt;
    WEIR_CHECK(newest_version(old.entry, [&](const entry_version& other) {
      if (other.sequence > old.sequence)
        time = other.entry.modified;
      return other.sequence <= old.sequence;
    }));
    return time;
  }

  /// A version whose delete marker was pruned together with it gets the marker back. Otherwise it would show in the
  /// runs up to the path's next version, and they would not be whole.
  status restore_version(entry_version old) {
    collections::set_version_id(old.entry.headers, old.sequence); // the path may have another version "null" by now
    WEIR_TRY(const auto next, time_of_successor(old));
    entry_version marker{{old.entry.collection, old.entry.path}, old.sequence + 1, true};
    WEIR_TRY(const auto taken, staged_.find<entry_version>({old.entry.collection, old.entry.path, ~marker.sequence}));
    if (!taken && (!next || (old.replaced.value != 0 && *next > old.replaced))) {
      marker.entry.modified = old.replaced;
      if (next)
        collections::record_replacement(marker, *next, when_);
      collections::set_version_id(marker.entry.headers, marker.sequence);
      WEIR_CHECK(staged_.put(marker));
    }
    WEIR_CHECK(staged_.put(old));
    return note_restored(old.entry);
  }

  /// With versions the file is written again, as `weir collection revert` does, so the path keeps its history.
  status make_current(collection_entry entry, const std::optional<collection_entry>& current) {
    WEIR_TRY(const auto policy, collections::policy_of(staged_.state(), entry.collection));
    if (policy.versioning == versioning_state::off) {
      WEIR_CHECK(staged_.put(entry));
      if (current && current->owns_content)
        WEIR_CHECK(remove_lost_write(current->content));
      return note_restored(entry);
    }
    WEIR_TRY(auto totals, collections::totals_of(staged_.state(), entry.collection));
    WEIR_TRY(auto newest, newest_version(entry));
    transaction_builder t;
    collections::version_writer versions{totals, t};
    auto time = std::max(when_.time, current ? current->modified : newest ? newest->entry.modified : unix_ms{});
    const auto follow_last_run = [&time](const stored<sync_run>& run) { // this clock may be behind the lost node's
      time = std::max(time, unix_ms{run.value.ended.value + 1});
      return run.value.ended.value == 0;
    };
    WEIR_CHECK(staged_.state().each<sync_run>(follow_last_run, {records::encode_prefix(entry.collection), {}}));
    if (current) {
      versions.keep(*current, time, when_);
    } else if (newest) {
      collections::record_replacement(*newest, time, when_);
      t.put(*newest);
    }
    entry.modified = time;
    collections::record_writing(entry, when_);
    collections::set_version_id(entry.headers, versions.next_sequence(time));
    collections::set_lock(entry.headers, {}); // it stays with the version that had it
    t.put(entry, current ? &*current : nullptr);
    staged_.add(std::move(t));
    return note_restored(entry);
  }

  /// Returns the content if it has removed it.
  result<std::optional<content>> remove_if_unnamed(const content_id& id) {
    WEIR_TRY(auto record, staged_.find<content>(id));
    WEIR_TRY(const bool has_path, collections::is_in_collection(staged_.state(), id));
    if (!record || has_path || record->state == content_state::removed)
      return std::optional<content>{};
    record->local = false;
    reach(*record, content_state::removed, when_.now, when_.time);
    WEIR_CHECK(staged_.put(*record));
    return record;
  }

  /// The report is the last trace of a lost write whose path has its earlier file again.
  status remove_lost_write(const content_id& id) {
    WEIR_TRY(const auto removed, remove_if_unnamed(id));
    if (removed && ++c_.found.lost_count <= report::max_listed_lost)
      c_.found.lost.push_back({id, removed->owner, removed->name});
    return {};
  }

  /// The present time on the clock that dated the version. The chain gives it if the version has an epoch, because the
  /// clock of this machine may be wrong.
  unix_ms present_time_for(const entry_version& old) const {
    const auto replaced_at = collections::head_when_replaced(old).height;
    return replaced_at == no_epoch ? when_.time
                                   : unix_ms{old.replaced.value + (when_.now - replaced_at) * epoch_seconds * 1000};
  }

  status add_expired_versions(const collection_policy& policy, const std::string& path,
                              std::vector<entry_version>& expired) const {
    collections::newer_files newer;
    return collections::each_version(staged_.state(), policy.collection, path, [&](collections::found_version v) {
      if (v.delete_marker)
        return true;
      const auto end = v.is_current() ? std::nullopt : collections::removal_time(policy, v, newer, when_);
      newer.add(v.is_current());
      if (end && *end <= present_time_for(v))
        expired.push_back(std::move(v));
      return true;
    });
  }

  /// Removes the versions that have expired and whose copies the payer has removed. One without the other is a loss.
  status remove_pruned_versions(const collection_id& id, const std::set<std::string>& paths) {
    WEIR_TRY(const auto policy, collections::policy_of(staged_.state(), id));
    std::vector<entry_version> expired, pruned;
    for (const auto& path : paths)
      WEIR_CHECK(add_expired_versions(policy, path, expired));
    for (const auto& old : expired) {
      WEIR_TRY(const auto fate, fate_of(old.entry.content));
      if (fate != content_fate::deleted)
        continue;
      staged_.erase(old);
      if (old.entry.owns_content)
        WEIR_CHECK(remove_if_unnamed(old.entry.content));
      pruned.push_back(old);
      changed_.insert(id);
      WEIR_CHECK(staged_.commit_if_full());
    }
    WEIR_TRY(auto thinned, collections::mark_thinned_runs(staged_.state(), id, pruned));
    staged_.add(std::move(thinned));
    return {};
  }

  status note_restored(const collection_entry& entry) {
    WEIR_TRY(const auto parent, collections::get_collection(staged_.state(), entry.collection));
    if (++c_.found.undeleted_count <= report::max_listed_lost)
      c_.found.undeleted.push_back({entry.content, parent.value.owner, parent.value.name + "/" + entry.path});
    changed_.insert(entry.collection);
    return {};
  }

  /// A lost overwrite yields to the version that it replaced.
  status settle_entries_of(const content_id& id, content_fate fate) {
    const auto decides_path = [this](const entry_version& old) {
      return old.delete_marker || is_with_providers(fate_of(old.entry.content).value_or(content_fate::ended));
    };
    WEIR_TRY(auto entries, collections::entries_of(staged_.state(), id));
    for (auto& entry : entries) {
      WEIR_TRY(auto previous, newest_version(entry, decides_path));
      if (fate == content_fate::unstored && previous && !previous->delete_marker) {
        collections::clear_replacement(*previous);
        WEIR_CHECK(make_current(previous->entry, entry));
      } else {
        collections::mark_as_unrecovered(entry);
        WEIR_CHECK(staged_.put(entry));
      }
    }
    return staged_.commit_if_full();
  }

  const step_context& c_;
  staged_records staged_;
  clock_reading when_;
  std::map<group_id, content_fate> groups_;
  std::map<collection_id, unix_ms> first_missing_;
  std::vector<std::pair<content_id, content_fate>> absent_;      ///< the contents of entries that have only their names
  std::map<collection_id, std::set<std::string>> thinned_paths_; ///< the payer has removed an old version of each
  std::set<collection_id> changed_;
  counted_warning pathless_;
};

} // namespace

status reverse_uncounted_deletions(const step_context& c) {
  WEIR_CHECK(c.writer.commit());
  WEIR_TRY(const auto changed, deletion_reverser{c}.run());
  for (const auto& id : changed) {
    WEIR_TRY(const auto record, collections::get_collection(*c.writer.state(), id));
    WEIR_CHECK(repair_collection(c.writer, record.value));
  }
  return {};
}

} // namespace weir::recovery
