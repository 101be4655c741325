#include "actors/collections/path_search.hpp"

#include "actors/collections/sync_runs.hpp"
#include "actors/support/search_text.hpp"

#include <algorithm>
#include <map>

namespace weir::collections {

namespace {

/// The present files of a collection that have one CID. A page of a search reads them once.
class equal_files {
public:
  status read(const records::reader& state, const collection_id& id, const cid& data) {
    constexpr std::size_t max_contents = 100'000;
    WEIR_TRY(const auto contents, state.keys<records::cid_contents>(data));
    for (const auto& key : std::span{contents}.first(std::min(contents.size(), max_contents))) {
      WEIR_TRY(const auto entries, entries_of(state, std::get<1>(key)));
      for (const auto& entry : entries)
        if (entry.collection == id)
          WEIR_CHECK(add(state, entry));
    }
    return {};
  }

  /// Of the files that have the file time of `old` and got its bytes after `time`, returns the one whose path shares
  /// the longest end with it, as after the move of a folder. Empty if there is none.
  std::string nearest_to(const collection_entry& old, unix_ms time) {
    const auto& files = by_file_time_[file_time_of(old)];
    const auto key = reversed(old.path);
    const auto is_later = [time](const auto& file) { return file.second > time; };
    const auto common = [&key](const auto& file) { return std::ranges::mismatch(key, file.first).in1; };
    const auto place = files.lower_bound(key);
    const auto next = std::find_if(place, files.end(), is_later);
    const auto previous = std::find_if(std::reverse_iterator{place}, files.rend(), is_later);
    if (previous != files.rend() && (next == files.end() || common(*previous) > common(*next)))
      return reversed(previous->first);
    return next == files.end() ? std::string{} : reversed(next->first);
  }

private:
  static std::string reversed(const std::string& path) { return {path.rbegin(), path.rend()}; }
  static std::string file_time_of(const collection_entry& e) {
    return std::string{header_of(e.headers, "x-amz-meta-mtime")};
  }

  status add(const records::reader& state, const collection_entry& entry) {
    auto& since = by_file_time_[file_time_of(entry)][reversed(entry.path)];
    since = entry.modified;
    return each_old_version(state, entry.collection, entry.path, 0, false, [&](const found_version& v) {
      const bool is_same = !v.delete_marker && v.entry.cid == entry.cid;
      since = is_same ? v.entry.modified : since;
      return is_same;
    });
  }

  /// For each file time, the reversed paths, and since when each has had these bytes.
  std::map<std::string, std::map<std::string, unix_ms>> by_file_time_;
};

class path_finder {
public:
  path_finder(const records::reader& state, const collection_id& id, const std::string& pattern)
      : state_{state}, id_{id}, pattern_{pattern} {}

  bool matches(const std::string& path) const { return pattern_.matches(path); }

  status add_path(const std::string& path, std::vector<path_match>& found) {
    std::optional<found_version> file;
    unix_ms removed;
    WEIR_CHECK(each_version(state_, id_, path, [&](found_version v) {
      if (v.delete_marker)
        removed = v.entry.modified;
      else
        file = std::move(v);
      return !file;
    }));
    if (!file)
      return {};
    WEIR_TRY(auto renamed_to, file->is_current() ? std::string{} : new_path_of(file->entry));
    found.push_back({path, *file, std::move(renamed_to), file->is_current(), removed});
    return {};
  }

  /// Without versions, only the name of the content tells where a file was first stored.
  status add_first_path(const std::string& path, std::vector<path_match>& found) const {
    WEIR_TRY(const auto entry, state_.find<collection_entry>({id_, path}));
    if (!entry || !entry->value.owns_content)
      return {};
    WEIR_TRY(const auto data, state_.find<content>(entry->value.content));
    if (!data || data->value.name == path || !matches(data->value.name))
      return {};
    WEIR_TRY(const auto known, find_version(state_, id_, data->value.name, {}));
    if (!known)
      found.push_back({data->value.name, {{entry->value}, true}, path});
    return {};
  }

private:
  /// A rename is recorded as a new entry with the same bytes and file time, and a deletion. A path that had those
  /// bytes already when the old one was stored is a duplicate instead.
  result<std::string> new_path_of(const collection_entry& old) {
    if (old.size == 0)
      return std::string{};
    WEIR_TRY(const auto since, end_of_run_at(old.modified));
    const auto [equal, is_new] = equal_files_.try_emplace(old.cid);
    if (is_new)
      WEIR_CHECK(equal->second.read(state_, id_, old.cid));
    return equal->second.nearest_to(old, since);
  }

  /// The time itself if no run was going on.
  result<unix_ms> end_of_run_at(unix_ms time) {
    if (!has_read_runs_) {
      WEIR_TRY(runs_, runs_of(state_, id_));
      has_read_runs_ = true;
    }
    for (const auto& run : runs_)
      if (run.started <= time && time <= run.ended)
        return run.ended;
    return time;
  }

  const records::reader& state_;
  const collection_id& id_;
  search_pattern pattern_;
  std::map<cid, equal_files> equal_files_;
  std::vector<sync_run> runs_;
  bool has_read_runs_ = false;
};

} // namespace

result<path_matches> find_paths(const records::reader& state, const collection_id& id, const list_query& query) {
  constexpr std::size_t max_examined = 20'000;
  WEIR_TRY(const auto policy, policy_of(state, id));
  path_finder finder{state, id, query.search};
  path_cursor paths{state, id, query.prefix};
  path_matches page{{}, query.after};
  for (std::size_t examined = 0; examined < max_examined && page.found.size() < query.limit; ++examined) {
    WEIR_TRY(page.next, paths.next(page.next));
    if (page.next.empty())
      break;
    if (page.next.ends_with('/'))
      continue;
    if (finder.matches(page.next))
      WEIR_CHECK(finder.add_path(page.next, page.found));
    else if (policy.versioning != versioning_state::on)
      WEIR_CHECK(finder.add_first_path(page.next, page.found));
  }
  return page;
}

} // namespace weir::collections
