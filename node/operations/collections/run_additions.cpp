#include "node/operations/collections/run_additions.hpp"

#include "actors/collections/folder_sync/continued_files.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/contents/old_place.hpp"
#include "node/operations/resolve/price_share.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace weir::api {

namespace {

constexpr std::uint64_t max_entries_for_additions = 100'000;

/// Gives each content to the run that stored it, with the pieces that were written after that. A copy, a rename and a
/// part in an earlier piece add nothing.
class addition_counter {
public:
  addition_counter(const records::reader& state, std::vector<sync_run> runs) : state_{state}, runs_{std::move(runs)} {}

  status add(const collection_entry& entry) {
    if (entry.content.value.empty() || !seen_.insert(entry.content).second)
      return {};
    WEIR_TRY(const auto found, state_.find<content>(entry.content));
    if (!found)
      return {};
    const auto& stored = found->value;
    const auto run = std::ranges::find_if(runs_, [&](const sync_run& r) {
      return r.started <= stored.created && (r.ended.value == 0 || stored.created <= r.ended)
             && entry.path.starts_with(r.origin.folder);
    });
    if (run == runs_.end())
      return {};
    WEIR_TRY(const auto places, places_of(state_, stored.id));
    if (places.readable().empty())
      unpacked_.insert(run->number);
    // A file that was stored in stretches was in no bucket, and its pieces were written before its record.
    const auto in_bucket = static_cast<std::uint8_t>(content_state::in_bucket);
    const auto first_run = std::prev(std::find_if_not(std::next(run), runs_.end(), folder_sync::has_continued_files));
    const auto since =
        std::ranges::count(stored.life, in_bucket, &moment::state) > 0 ? stored.created : first_run->started;
    for (const auto& place : places.readable()) {
      WEIR_TRY(const auto p, state_.get<piece>(place.piece));
      if (p.value.created >= since)
        WEIR_CHECK(shares_.try_emplace(run->number, state_).first->second.add_place(stored, 1, stored.dag_size, place));
    }
    return {};
  }

  result<run_additions> finish() const {
    run_additions all;
    for (const auto& run : runs_) {
      auto& each = all.runs.emplace_back(run_addition{run.number});
      if (run.ended.value == 0 || unpacked_.contains(run.number))
        continue;
      const auto share = shares_.find(run.number);
      WEIR_TRY(each.added_size, share == shares_.end() ? result<std::uint64_t>{0} : share->second.payload_size());
    }
    return all;
  }

private:
  const records::reader& state_;
  std::vector<sync_run> runs_; ///< newest first
  std::set<content_id> seen_;
  std::set<std::uint64_t> unpacked_;
  std::map<std::uint64_t, price_share> shares_;
};

result<run_additions> read_run_additions(const records::reader& state, const collection& parent) {
  WEIR_TRY(const auto totals, state.find<version_totals>(parent.id));
  if (const auto count = parent.entries + (totals ? totals->value.versions : 0); count > max_entries_for_additions)
    return fail(errc::too_large, "The collection has too many files and versions to divide its pieces among its runs.",
                std::to_string(count), std::to_string(max_entries_for_additions));
  WEIR_TRY(auto runs, collections::runs_of(state, parent.id));
  addition_counter counter{state, std::move(runs)};
  const records::scan_range all{records::encode_prefix(parent.id), {}};
  status added;
  const auto add = [&](const collection_entry& entry) {
    added = added ? counter.add(entry) : added;
    return added.ok();
  };
  WEIR_CHECK(state.each<collection_entry>([&](const auto& found) { return add(found.value); }, all));
  WEIR_CHECK(state.each<entry_version>([&](const auto& found) { return add(found.value.entry); }, all));
  if (!added)
    return added.error();
  return counter.finish();
}

} // namespace

void run_addition::describe(schema::builder& f) {
  f.named("RunAddition");
  f("number", number, "Of the run.");
  f("addedSize", added_size,
    "Its share of the pieces that were written for its files, for one copy. Removed versions do not count. Null until "
    "its files are packed.");
}

void run_additions::describe(schema::builder& f) {
  f.named("RunAdditions");
  f("runs", runs, "Newest first.");
}

task<run_additions> get_run_additions(const context& c, const collection_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  return c.run_blocking(pool_lane::read, [state, parent] { return read_run_additions(*state, parent); });
}

} // namespace weir::api
