#include "node/cli/health/backup_excludes.hpp"

#include "node/cli/backup/remote_backup.hpp"
#include "storage/import/saved_patterns.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli {

namespace {

/// The settings as a job has them; null if the collection has no backup that the caller can see.
json::value find_backup_settings(context& c, const resolved_name& name, const std::string& local) {
  std::error_code ignored;
  auto source = (std::filesystem::weakly_canonical(local, ignored) / "").parent_path();
  for (auto depth = name.path.empty() ? 0 : std::ranges::count(name.path, '/') + 1; depth > 0; --depth)
    source = source.parent_path();
  if (auto own = read_remote_backup(source.string()); own["collection"].text == name.id)
    return own;
  json::value found;
  const auto take = [&](const json::value& job) {
    if (job["kind"].text == "folder" && job["target"].text == name.name
        && job["owner"].text == name.answer["owner"].text && (found.is_null() || job["source"].text == source))
      found = job;
    return true;
  };
  return c.node().each("/queue/jobs", {}, take) ? found : json::value{};
}

} // namespace

backup_excludes::backup_excludes(context& c, const resolved_name& name, std::string local)
    : local_{std::move(local)}, folder_{name.path.empty() ? "" : name.path + "/"} {
  const auto settings = name.kind == "collection" ? find_backup_settings(c, name, local_)
                        : name.kind == "dataset"  ? c.node().get(name.route()).value_or({})
                                                  : json::value{};
  if (settings.is_null() || (name.kind == "dataset" && settings["exclude"].items.empty()))
    return;
  std::vector<std::string> patterns;
  for (const auto& pattern : settings["exclude"].items)
    patterns.push_back(pattern.text);
  if (const auto added =
          add_saved_patterns(rules_, patterns, settings[name.kind == "dataset" ? "path" : "source"].text);
      !added) {
    c.note("warning: the backup's patterns are not used. " + added.error().message);
    rules_ = {};
  }
  excludes_all_ = rules_.excludes_path(name.path, true);
  excludes_caches_ = settings["excludeCaches"].boolean();
  mounts_.emplace(local_, weir::folder_sync::folder_limits{excludes_caches_, settings["oneFileSystem"].boolean()});
}

bool backup_excludes::visit(const std::string& path, bool is_folder) {
  if (!mounts_)
    return false;
  auto top = excluded_top(path, is_folder);
  if (top.empty() && is_folder
      && (mounts_->left_out(path + "/")
          || (excludes_caches_ && weir::folder_sync::is_cache_folder(local_ + "/" + path))))
    top = path + "/";
  if (!top.empty())
    visited_.insert(top);
  return !top.empty();
}

std::string backup_excludes::excluded_top(const std::string& path, bool is_folder) const {
  for (std::size_t end = 0; mounts_ && !path.empty() && end != std::string::npos;) {
    end = path.find('/', end + 1);
    const bool is_parent = is_folder || end != std::string::npos;
    const auto prefix = path.substr(0, end);
    if (auto top = prefix + (is_parent ? "/" : "");
        excludes_all_ || visited_.contains(top) || rules_.excludes(folder_ + prefix, is_parent))
      return top;
  }
  return {};
}

} // namespace weir::cli
