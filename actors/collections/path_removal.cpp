#include "actors/collections/path_removal.hpp"

#include "actors/collections/collection_service.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>
#include <deque>

namespace weir::collections {

namespace path_removal {

constexpr std::size_t versions_per_step = 500, max_other_paths = 10;

/// The versions that a request means.
struct selection {
  collection_id collection;
  std::string path;   ///< without a slash at its end
  content_id content; ///< if set, only the versions of `path` itself that have it

  bool has_path(const std::string& other) const {
    return other == path || (content.value.empty() && other.starts_with(path + '/'));
  }
  bool has(const entry_version& version) const { return content.value.empty() || version.entry.content == content; }

  /// Visits the paths from `first` on, until `visit` returns false.
  status each_path(const records::reader& state, std::string first,
                   const std::function<result<bool>(const std::string&)>& visit) const {
    path_cursor below{state, collection, path + '/'};
    for (auto next = std::move(first); !next.empty();) {
      WEIR_TRY(const bool goes_on, visit(next));
      if (!goes_on || !content.value.empty())
        break;
      WEIR_TRY(next, below.next(next));
    }
    return {};
  }
};

/// Names the paths outside the selection that keep the bytes of a version.
status add_other_paths(const records::reader& state, const selection& what, const content_id& id,
                       std::vector<std::string>& paths) {
  WEIR_TRY(auto entries, entries_of(state, id));
  WEIR_TRY(auto versions, versions_of(state, id));
  for (auto& old : versions)
    entries.push_back(std::move(old.entry));
  for (const auto& entry : entries) {
    if (paths.size() == max_other_paths || (entry.collection == what.collection && what.has_path(entry.path)))
      continue;
    WEIR_TRY(const auto parent, get_collection(state, entry.collection));
    if (auto name = parent.value.name + "/" + entry.path; std::ranges::count(paths, name) == 0)
      paths.push_back(std::move(name));
  }
  return {};
}

/// Counts the versions, and asks the release gate about each.
result<forgotten_paths> survey(const records::reader& state, const selection& what, const change_time& when) {
  forgotten_paths found;
  bool exists = false;
  const auto count = [&](const found_version& version) -> status {
    exists = true;
    WEIR_CHECK(release_gate::remove_version(version.entry, when, false));
    if (version.delete_marker || (version.entry.path.ends_with('/') && version.entry.size == 0))
      return {};
    ++(version.is_current() ? found.files : found.old_versions);
    found.size += version.entry.size;
    const bool is_wanted = version.entry.size > 0 && found.other_paths.size() < max_other_paths;
    return is_wanted ? add_other_paths(state, what, version.entry.content, found.other_paths) : status{};
  };
  WEIR_CHECK(what.each_path(state, what.path, [&](const std::string& path) -> result<bool> {
    status counted;
    WEIR_CHECK(each_version(state, what.collection, path, [&](const found_version& version) {
      counted = what.has(version) ? count(version) : status{};
      return counted.ok();
    }));
    return counted ? result<bool>{true} : counted.error();
  }));
  if (!exists)
    return fail(errc::not_found, "The collection has no file, folder or old version at this path.", what.path);
  return found;
}

/// A run stays whole without what was removed on purpose, so its totals lose that too.
class lowered_runs {
public:
  explicit lowered_runs(std::vector<sync_run> runs) : runs_{std::move(runs)} {}

  void subtract(const found_version& version) {
    const auto& entry = version.entry;
    for (auto& run : runs_) {
      if (version.delete_marker || !run.has_totals || run.ended < entry.modified
          || (!version.is_current() && version.replaced <= run.ended))
        continue;
      run.entries -= std::min<std::uint64_t>(run.entries, 1);
      run.size -= std::min(run.size, entry.size);
    }
  }

  status write(records::transaction_batch& batch) const {
    transaction_builder t;
    for (const auto& run : runs_) {
      WEIR_TRY(const auto before, batch.get<sync_run>({run.collection, ~run.number}));
      auto after = before.value;
      after.entries = run.entries;
      after.size = run.size;
      if (after.entries != before.value.entries)
        t.update(before, after);
    }
    batch.add(std::move(t));
    return {};
  }

private:
  std::vector<sync_run> runs_;
};

/// Removes up to `room` versions of a path, and reduces `room`. The oldest go first and the current one last, so that
/// no other takes the place of one. Returns whether the path is done.
result<bool> remove_versions(records::transaction_batch& batch, const selection& what, const std::string& path,
                             const change_time& when, std::size_t& room, lowered_runs& runs) {
  std::deque<found_version> old;
  std::optional<found_version> current;
  bool keeps_others = false;
  WEIR_CHECK(each_version(batch, what.collection, path, [&](found_version version) {
    if (!what.has(version))
      keeps_others = true;
    else if (version.is_current())
      current = std::move(version);
    else
      old.push_back({std::move(version), false});
    if (old.size() > room)
      old.pop_front();
    return true;
  }));
  for (const auto& version : old) {
    WEIR_CHECK(batch.add(remove_unwanted_version(batch, version, when)));
    runs.subtract(version);
  }
  room -= old.size();
  if (room == 0 || !current)
    return room > 0;
  --room;
  if (!keeps_others)
    runs.subtract(*current);
  // In front of versions that stay, it first becomes an old version behind a delete marker.
  WEIR_CHECK(batch.add(keeps_others ? remove_entry(batch, what.collection, path, false, when)
                                    : remove_unwanted_version(batch, *current, when)));
  return !keeps_others;
}

/// One transaction. It sets `next` to the path at which the following one begins, or clears it.
result<transaction_builder> remove_step(const records::reader& state, const selection& what, const std::string& first,
                                        const change_time& when, std::string& next) {
  records::transaction_batch batch{state};
  std::size_t room = versions_per_step;
  WEIR_TRY(auto all_runs, runs_of(state, what.collection));
  lowered_runs runs{std::move(all_runs)};
  next.clear();
  WEIR_CHECK(what.each_path(state, first, [&](const std::string& path) -> result<bool> {
    WEIR_TRY(const bool is_done, room > 0 ? remove_versions(batch, what, path, when, room, runs) : result<bool>{false});
    if (!is_done)
      next = path;
    return is_done;
  }));
  WEIR_CHECK(runs.write(batch));
  return std::move(batch).take();
}

task<forgotten_paths> on_forget(const request_context& c, const forget_request& q) {
  WEIR_CO_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  const bool is_folder_too = q.content.value.empty();
  const selection what{parent.id, is_folder_too ? q.path.substr(0, q.path.find_last_not_of('/') + 1) : q.path,
                       q.content};
  if (what.path.empty())
    co_return fail(errc::invalid_argument,
                   "`path` must name a file or a folder. `weir collection delete` removes a whole collection.");
  WEIR_CO_CHECK(check_path(what.path));
  auto count = [state = c.newest(), what, when = change_time{c.env()}] { return survey(*state, what, when); };
  WEIR_AWAIT(auto found, c.run_blocking(pool_lane::read, count));
  auto first = q.dry_run ? std::string{} : what.path;
  auto build = [&what, &first](const records::reader& state, const change_time& when, std::string& next) {
    return remove_step(state, what, first, when, next);
  };
  while (!first.empty()) {
    WEIR_AWAIT(first, edit<std::string>(c, build));
  }
  co_return found;
}

} // namespace path_removal

void forgotten_paths::describe(schema::builder& f) {
  f.named("ForgottenPaths");
  f("files", files, "The number of current files.");
  f("oldVersions", old_versions, "The number of old versions, without delete markers.");
  f("size", size, "Of both together.");
  f("otherPaths", other_paths, "Up to ten other paths, as COLLECTION/PATH, that keep some of the same bytes.");
}

void forget_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The file or folder.").required();
  f("content", content, "Remove only the versions of this one file that have this content.");
  f("dryRun", dry_run, "Only count what would be removed.");
}

void serve_path_removal(service& s) {
  s.serve(&path_removal::on_forget);
}

} // namespace weir::collections
