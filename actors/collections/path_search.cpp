#include "actors/collections/path_search.hpp"

#include "actors/collections/sync_runs.hpp"
#include "messages/types/text.hpp"
#include "storage/datasets/index_reader.hpp"

namespace weir::collections {

namespace {

class path_finder {
public:
  path_finder(const records::reader& state, const collection_id& id, const std::string& pattern)
      : state_{state}, id_{id}, pattern_{pattern} {}

  /// Brackets are common in names, so a pattern also matches as a plain text.
  bool matches(const std::string& path) const {
    return datasets::matches_pattern(pattern_, path)
           || ascii_lower(path).find(ascii_lower(pattern_)) != std::string::npos;
  }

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
    constexpr std::size_t max_contents = 100;
    if (old.size == 0)
      return std::string{};
    WEIR_TRY(const auto since, end_of_run_at(old.modified));
    WEIR_TRY(const auto contents, state_.keys<records::cid_contents>(old.cid));
    for (const auto& key : std::span{contents}.first(std::min(contents.size(), max_contents))) {
      WEIR_TRY(const auto entries, entries_of(state_, std::get<1>(key)));
      for (const auto& other : entries) {
        if (other.collection != id_
            || header_of(other.headers, "x-amz-meta-mtime") != header_of(old.headers, "x-amz-meta-mtime"))
          continue;
        WEIR_TRY(const auto earlier, find_as_of(state_, id_, other.path, since));
        if (!earlier || earlier->entry.cid != old.cid)
          return other.path;
      }
    }
    return std::string{};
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
  const std::string& pattern_;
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
