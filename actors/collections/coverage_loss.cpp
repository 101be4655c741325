#include "actors/collections/coverage_loss.hpp"

#include "actors/collections/collection_service.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/grants.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <unordered_set>

namespace weir::collections {

namespace coverage_rules {

constexpr std::uint64_t min_files = 20;
constexpr std::size_t max_named_folders = 16;
/// Replacing most files is usual if the last run did, or two of the last fourteen.
constexpr std::uint32_t recent_run_bits = (1U << 14U) - 1;

bool is_most(std::uint64_t gone, std::uint64_t files) {
  return files >= min_files && gone > files / 2;
}

/// Only the hashes of the CIDs are kept, because a million files may have changed.
std::size_t hash_of(const cid& id) {
  return std::hash<std::string_view>{}(as_text(id.data()));
}

class comparison {
public:
  comparison(const records::reader& state, const sync_run& base, const std::vector<std::string>& watched)
      : state_{state}, base_{base}, watched_{watched} {}

  /// `is_exact` counts the files however few have changed.
  result<run_comparison> run(bool is_exact) && {
    const records::scan_range all{records::encode_prefix(base_.collection), {}};
    status outcome;
    WEIR_CHECK(state_.each<entry_version>(
        [&](const stored<entry_version>& row) { return (outcome = add(row.value)).ok(); }, all));
    WEIR_CHECK(std::move(outcome));
    run_comparison found{base_.number};
    std::uint64_t replaced = 0;
    for (const auto& [folder, own] : replaced_)
      replaced += own.size();
    const bool has_folder = replaced_.size() > replaced_.count({});
    if (!is_exact && !has_folder && 4 * replaced <= std::max(base_.outcome.files + base_.outcome.unchanged, min_files))
      return found;
    std::unordered_set<std::size_t> absent;
    for (const auto& [folder, own] : replaced_)
      absent.insert(own.begin(), own.end());
    found.files = replaced;
    const auto count = [&](const stored<collection_entry>& row) {
      found.files += is_file(row.value) && row.value.modified <= base_.ended ? 1 : 0;
      absent.erase(hash_of(row.value.cid));
    };
    WEIR_CHECK(state_.each<collection_entry>(count, all));
    for (const auto& [folder, own] : replaced_) {
      const auto gone =
          static_cast<std::size_t>(std::ranges::count_if(own, [&](auto id) { return absent.contains(id); }));
      found.gone += gone;
      if (!folder.empty() && gone > own.size() / 2)
        found.lost_folders.push_back(folder);
    }
    return found;
  }

private:
  bool is_file(const collection_entry& entry) const {
    return !entry.path.ends_with('/') && entry.path.starts_with(base_.origin.folder);
  }

  /// The versions of a path come newest first, and the first that is not later than the run is the one that it left.
  status add(const entry_version& old) {
    const auto& entry = old.entry;
    if (entry.modified > base_.ended || entry.path == last_path_)
      return {};
    last_path_ = entry.path;
    if (old.delete_marker || old.replaced <= base_.ended || !is_file(entry))
      return {};
    WEIR_TRY(const auto current, state_.find<collection_entry>({entry.collection, entry.path}));
    if (current && current->value.modified <= base_.ended)
      return {};
    WEIR_TRY(const auto folder, folder_of(entry.path));
    replaced_[folder].push_back(hash_of(entry.cid));
    return {};
  }

  /// The watched folder or the link above the path; empty if there is none.
  result<std::string> folder_of(const std::string& path) {
    auto parent = path.substr(0, path.rfind('/') + 1);
    if (parent == last_parent_)
      return last_folder_;
    last_parent_ = std::move(parent);
    for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
      last_folder_ = path.substr(0, slash);
      WEIR_TRY(const auto entry, state_.find<collection_entry>({base_.collection, last_folder_}));
      if (std::ranges::count(watched_, last_folder_) > 0 || (entry && mode_of(entry->value.headers).symlink))
        return last_folder_;
    }
    return last_folder_ = {};
  }

  const records::reader& state_;
  const sync_run& base_;
  const std::vector<std::string>& watched_;
  std::map<std::string, std::vector<std::size_t>> replaced_; ///< by their `folder_of`
  std::string last_path_, last_parent_, last_folder_;
};

void keep_only(std::vector<std::string>& folders, const std::vector<std::string>& still_lost) {
  std::erase_if(folders, [&](const auto& folder) { return std::ranges::count(still_lost, folder) == 0; });
}

/// Returns whether any of the folders is not `known`.
bool add_new(std::vector<std::string>& to, const std::vector<std::string>& folders,
             const std::vector<std::string>& known) {
  bool has_new = false;
  for (const auto& folder : folders) {
    if (std::ranges::count(known, folder) > 0)
      continue;
    has_new = true;
    if (to.size() < max_named_folders && std::ranges::count(to, folder) == 0)
      to.push_back(folder);
  }
  return has_new;
}

} // namespace coverage_rules

result<coverage_survey> survey_coverage(const records::reader& state, const collection_id& id,
                                        const end_run_request& ending) {
  using coverage_rules::comparison;
  coverage_survey survey;
  WEIR_TRY(const auto runs, runs_of(state, id));
  const auto own = std::ranges::find(runs, ending.run, &sync_run::number);
  if (own == runs.end())
    return survey;
  const auto last = std::find_if(std::next(own), runs.end(), [&own](const sync_run& run) {
    return run.is_backup && has_reached_end(run) && run.origin.folder == own->origin.folder;
  });
  if (last == runs.end())
    return survey;
  survey.with_last.run = last->number;
  if (last == std::next(own) && ending.outcome.files + ending.outcome.deleted == 0)
    return survey;
  const std::vector<std::string> none;
  WEIR_TRY(survey.with_last, (comparison{state, *last, none}.run(false)));
  WEIR_TRY(const auto marks, marks_of(state, id));
  const auto spared = std::ranges::find(runs, marks.loss.spared_run, &sync_run::number);
  if (spared != runs.end() && !spared->thinned && (marks.loss.files > 0 || !marks.loss.linked_folders.empty())) {
    WEIR_TRY(survey.with_spared, (comparison{state, *spared, marks.loss.linked_folders}.run(true)));
  }
  return survey;
}

run_marks judge_coverage(run_marks marks, const coverage_survey& survey, const end_run_request& ending) {
  using namespace coverage_rules;
  auto& loss = marks.loss;
  const auto& [last, spared] = survey;
  const auto excluded = std::min(ending.deleted_excluded, last.gone);
  const bool is_heavy = is_most(last.gone - excluded, last.files - excluded);
  const bool is_usual = (marks.heavy_runs & 1U) != 0 || std::popcount(marks.heavy_runs) >= 2;
  // Putting the files back replaces most of them too.
  const bool is_restored = spared.run != 0 && loss.files > 0 && spared.gone <= spared.files / 2;
  if (is_restored && spared.gone <= loss.files / 10) // the rest may be ordinary edits
    loss.files = loss.of_files = 0;
  if (spared.run != 0)
    keep_only(loss.linked_folders, spared.lost_folders);
  keep_only(loss.mounted_folders, ending.mounted_folders);

  if (last.run != 0 && !ending.allows_deletions) {
    bool has_lost = add_new(loss.linked_folders, last.lost_folders, {});
    has_lost |= add_new(loss.mounted_folders, ending.mounted_folders, marks.known_mounts);
    if (is_heavy && !is_usual && !is_restored) {
      has_lost = true;
      loss.files = last.gone - excluded;
      loss.of_files = last.files - excluded;
    }
    if (has_lost) {
      loss.spared_run = loss.is_open() ? loss.spared_run : last.run;
      loss.run = ending.run;
    }
  }
  if (loss.files == 0 && loss.linked_folders.empty() && loss.mounted_folders.empty())
    loss = {};
  marks.known_mounts = ending.mounted_folders;
  const bool sets_example = is_heavy && !is_restored && !ending.allows_deletions;
  marks.heavy_runs = is_restored ? 0 : ((marks.heavy_runs << 1U) | (sets_example ? 1U : 0U)) & recent_run_bits;
  return marks;
}

status record_coverage(const records::reader& state, const collection& parent, const run_marks& after,
                       transaction_builder& t) {
  using records::fact;
  WEIR_TRY(const auto found, state.find<run_marks>(parent.id));
  const auto before = found ? found->value : run_marks{parent.id};
  if (records::encode(after) == records::encode(before))
    return {};
  (found ? t.update(*found, after) : t.create(after)).must_be_present<collection>(parent.id);
  if (after.loss.run != before.loss.run)
    t.say(event_kind::collection_changed, parent.id.value, parent.owner,
          {fact("name", parent.name), fact("cid", parent.cid), fact("sparedRun", after.loss.spared_run)});
  return {};
}

task<nothing> acknowledge_loss(const request_context& c, const acknowledge_loss_request& q) {
  const auto build = [&c, &q](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto parent, find_collection(c.who, state, q.id));
    if (credentials::grant_use_of(c.who))
      return fail(errc::forbidden, "Only the owner of a backup or the operator can acknowledge what it has lost.");
    WEIR_TRY(auto marks, marks_of(state, parent.id));
    marks.loss = {};
    transaction_builder t;
    WEIR_CHECK(record_coverage(state, parent, marks, t));
    return t;
  };
  return c.commit(build, {.patient = false});
}

} // namespace weir::collections
