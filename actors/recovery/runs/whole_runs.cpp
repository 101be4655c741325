#include "actors/recovery/runs/whole_runs.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "messages/types/times.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

const unix_ms end_of_time{INT64_MAX};

/// Counts what reads of a collection at several times would give, by the rule of `find_as_of`.
class past_totals {
public:
  struct totals {
    std::uint64_t entries = 0, size = 0;
    std::uint64_t outdated = 0; ///< versions that show in place of a removed one
  };

  explicit past_totals(const std::vector<sync_run>& runs) {
    for (const auto& run : runs)
      steps_.try_emplace(run.ended);
  }

  status read(const records::reader& state, const collection_id& id) {
    const records::scan_range all{records::encode_prefix(id), {}};
    const auto add_entry = [this](const stored<collection_entry>& row) {
      add(row.value.modified, end_of_time, {1, row.value.size});
      last_change = std::max(last_change, row.value.modified);
    };
    WEIR_CHECK(state.each<collection_entry>(add_entry, all));
    status outcome;
    const auto add_old = [&](const stored<entry_version>& row) {
      outcome = add_version(state, row.value);
      return outcome.ok();
    };
    WEIR_CHECK(state.each<entry_version>(add_old, all));
    totals sum;
    for (auto& [time, step] : steps_)
      step = sum = plus(sum, step);
    return outcome;
  }

  const totals& at(unix_ms time) const { return steps_.at(time); }

  unix_ms last_change{};

private:
  static totals plus(const totals& a, const totals& b) {
    return {a.entries + b.entries, a.size + b.size, a.outdated + b.outdated};
  }

  /// The versions of a path come newest first.
  status add_version(const records::reader& state, const entry_version& old) {
    const auto& entry = old.entry;
    if (std::exchange(path_, entry.path) != entry.path) {
      WEIR_TRY(const auto current, state.find<collection_entry>({entry.collection, entry.path}));
      hidden_from_ = current ? current->value.modified : end_of_time;
    }
    if (!old.delete_marker) {
      add(entry.modified, hidden_from_, {1, entry.size});
      add(std::max(entry.modified, old.replaced), hidden_from_, {.outdated = 1});
    }
    hidden_from_ = std::min(hidden_from_, entry.modified);
    last_change = std::max(last_change, entry.modified);
    return {};
  }

  void add(unix_ms from, unix_ms until, const totals& amount) {
    if (from >= until)
      return;
    if (const auto first = steps_.lower_bound(from); first != steps_.end())
      first->second = plus(first->second, amount);
    if (const auto after = steps_.lower_bound(until); after != steps_.end())
      after->second = plus(after->second, {-amount.entries, -amount.size, -amount.outdated});
  }

  std::map<unix_ms, totals> steps_; ///< the differences from one time to the next, until `read` has summed them
  std::string path_;
  unix_ms hidden_from_{};
};

status drop_runs_with_content(const records::reader& state, const content_id& id, const std::string& path,
                              std::vector<sync_run>& runs) {
  const auto drop = [&](const collection_entry& entry, unix_ms until) {
    if (entry.path == path || entry.path.starts_with(collections::as_folder(path)))
      std::erase_if(runs, [&](const sync_run& run) {
        return run.collection == entry.collection && entry.modified <= run.ended && run.ended < until;
      });
  };
  WEIR_TRY(const auto entries, collections::entries_of(state, id));
  for (const auto& entry : entries)
    drop(entry, end_of_time);
  WEIR_TRY(const auto versions, collections::versions_of(state, id));
  for (const auto& old : versions)
    drop(old.entry, old.replaced);
  return {};
}

result<bool> has_serving_provider(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  // A run is whole while its bytes can be read, however soon they may be gone.
  constexpr auto tolerated = doubt::no_recent_check | doubt::failed_range | doubt::written_off | doubt::faulty
                             | doubt::shared_operator | doubt::unpaid | doubt::terminated | doubt::missing;
  return std::ranges::any_of(deals, [](const deal& d) { return grade(d).counts(copy_stage::activated, tolerated); });
}

result<bool> can_be_read(const records::reader& state, const content& c, const std::set<cid>& unreadable) {
  if (verdict_of(c) == data_verdict::lost)
    return false;
  if (c.local)
    return true;
  const auto is_served = [&](const cid& id) -> result<bool> {
    if (unreadable.contains(id))
      return false;
    WEIR_TRY(const bool is_in_vault, vaults::is_intact_in_vault(state, id));
    return is_in_vault ? result<bool>{true} : has_serving_provider(state, id);
  };
  WEIR_TRY(const auto places, places_of(state, c.id));
  return has_every_part(places, is_served);
}

} // namespace

bool may_be_whole(const sync_run& run) {
  return collections::has_reached_end(run) && !run.thinned && !run.is_altered;
}

result<std::vector<sync_run>> candidate_runs(const records::reader& state, const collection_id& id,
                                             const std::string& path) {
  WEIR_TRY(auto runs, collections::runs_of(state, id));
  std::erase_if(runs, [&path](const auto& run) { return !may_be_whole(run) || !collections::writes_to(run, path); });
  return runs;
}

result<unix_ms> find_altered_runs(const records::reader& state, const collection_id& id, std::vector<sync_run>& runs) {
  past_totals past{runs};
  WEIR_CHECK(past.read(state, id));
  WEIR_TRY(const auto policy, collections::policy_of(state, id));
  for (auto& run : runs) {
    const auto& found = past.at(run.ended);
    // Without totals and versions, any later change may have removed a file.
    const bool is_last = &run == &runs.front() && past.last_change <= run.ended;
    const bool has_all = run.has_totals ? found.entries == run.entries && found.size == run.size
                                        : policy.versioning == versioning_state::on || is_last;
    run.is_altered = run.is_altered || !has_all || found.outdated > 0;
  }
  return past.last_change;
}

status each_share_sample(const records::reader& state, const collection_id& id,
                         const std::function<status(const records::collection_share&, const content&)>& visit) {
  return records::each_collection_share(state, id, [&](const records::collection_share& share) -> result<bool> {
    std::optional<records::content_set> set;
    if (!share.group.value.empty()) {
      WEIR_TRY(set, records::find_set(state, share.group));
    }
    WEIR_TRY(const auto sample, set ? result<content>{set->sample} : content_of_entry(state, share.content));
    WEIR_CHECK(visit(share, sample));
    return true;
  });
}

status drop_runs_that_need(const records::reader& state, std::span<const records::collection_share> shares,
                           const std::string& path, std::vector<sync_run>& runs) {
  constexpr std::size_t first_members = 8;
  for (const auto limit : {first_members, records::max_group_members})
    for (auto share = shares.begin(); share != shares.end() && !runs.empty(); ++share) {
      std::vector members{share->content};
      if (!share->group.value.empty()) {
        WEIR_TRY(const auto set, records::find_set(state, share->group));
        if (!set)
          return fail(errc::corrupt, "A collection's counts name a group without members. Run `weir store check`.");
        WEIR_TRY(members, records::member_ids(state, *set, limit));
      }
      for (auto i = limit == first_members ? 0 : first_members; i < members.size() && !runs.empty(); ++i)
        WEIR_CHECK(drop_runs_with_content(state, members[i], path, runs));
    }
  return {};
}

result<whole_run_search> find_whole_run(const records::reader& state, const collection_id& id, const std::string& path,
                                        const std::set<cid>& unreadable) {
  WEIR_TRY(auto runs, candidate_runs(state, id, path));
  if (runs.empty())
    return whole_run_search{};
  WEIR_TRY(const auto last_change, find_altered_runs(state, id, runs));
  std::erase_if(runs, std::not_fn(may_be_whole));
  std::vector<records::collection_share> missing;
  WEIR_CHECK(each_share_sample(state, id, [&](const records::collection_share& share, const content& c) -> status {
    WEIR_TRY(const bool is_readable, can_be_read(state, c, unreadable));
    if (!is_readable)
      missing.push_back(share);
    return {};
  }));
  WEIR_CHECK(drop_runs_that_need(state, missing, path, runs));
  return runs.empty() ? whole_run_search{}
                      : whole_run_search{runs.front(), last_change <= runs.front().ended, last_change};
}

result<std::string> mixed_files_warning(const records::reader& state, const collection_id& id) {
  WEIR_TRY(const auto marks, collections::marks_of(state, id));
  if (marks.mixed_after == 0)
    return std::string{};
  WEIR_TRY(const auto runs, collections::runs_of(state, id));
  const auto newest = std::ranges::find_if(runs, collections::has_reached_end);
  if (newest != runs.end() && newest->number > marks.mixed_after)
    return std::string{};
  WEIR_TRY(const auto parent, state.get<collection>(id));
  const auto& name = parent.value.name;
  if (marks.recovered_end.value == 0)
    return "No run of " + name + " was recovered whole, so its files may be a mix of several runs. `weir get " + name
           + " -o DIR` downloads those that survived.";
  return "The recovered files of " + name + " are a mix of several runs, and may not fit together. `weir get " + name
         + "@whole -o DIR` restores the newest whole run, of "
         + time_text(std::int64_t{marks.recovered_end.value / 1000}) + ".";
}

} // namespace weir::recovery
