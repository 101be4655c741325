#include "node/cli/sync/sync_plan.hpp"

#include "node/cli/commands/path_filter.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/trees/tree_reads.hpp"
#include "storage/hash/md5.hpp"

#include <map>
#include <set>

#include <sys/stat.h>

namespace weir::cli::folder_sync {

namespace {

struct remote_file {
  std::uint64_t size = 0;
  std::string mtime, cid, etag, content_type;
  std::optional<std::uint64_t> mode;
  bool is_link = false, is_lost = false;
  bool is_matched = false; ///< the folder has this path, or replaces it
};

class sync_planner {
public:
  sync_planner(context& c, const sync_target& target, const ignore_rules& excluded)
      : c_{c}, target_{target}, excluded_{excluded}, umask_{::umask(0)} {
    ::umask(umask_);
  }

  result<sync_plan> run() {
    if (!target_.route.empty())
      WEIR_CHECK(c_.node().each(target_.route + "/entries", {{"path", target_.folder}, {"recursive", "1"}},
                                std::bind_front(&sync_planner::remember, this)));
    const auto& top = c_.argument(0);
    path_filter filter{excluded_, top};
    std::vector<std::string> folders;
    const auto skip = [&](const std::string& path, bool is_folder) {
      const bool is_excluded = filter.skip(path, is_folder);
      if (is_folder && !is_excluded && is_utf8(path))
        folders.push_back(path);
      return is_excluded;
    };
    const auto visit = [this](const found_file& f) {
      consider(f);
      return status{};
    };
    WEIR_CHECK(walk_tree(
        top, visit, [this](const error& e) { plan_.failures.push_back(e); }, skip,
        std::bind_front(&path_filter::add_data_folder, &filter)));
    for (const auto& path : folders)
      consider_parent({found_file::kind::empty_folder, std::string{top}.append("/").append(path), path, 0, {}});
    filter.report(c_);
    list_extra_paths(filter);
    if (c_.given().has("delete") && !c_.given().has("allow-empty") && plan_.failures.empty() && !plan_.is_source_empty)
      report_emptied_folders(folders);
    return std::move(plan_);
  }

private:
  bool remember(const json::value& entry) {
    const auto& metadata = entry["metadata"];
    const auto& file = remote_[entry["path"].text] = {entry["size"].u64().value_or(0),
                                                      metadata["x-amz-meta-mtime"].text,
                                                      entry["cid"].text,
                                                      entry["etag"].text,
                                                      metadata["content-type"].text,
                                                      entry["mode"].u64(),
                                                      entry["symlink"].boolean(),
                                                      entry["verdict"].text == "lost"};
    if (file.size > 0 && !file.is_link && !file.is_lost)
      by_size_and_time_[{file.size, file.mtime}] = entry["path"].text;
    return true;
  }

  planned_file describe(const found_file& f) const {
    planned_file file{f, target_.folder + f.path + (f.type == found_file::kind::empty_folder ? "/" : ""), {}};
    if (f.type == found_file::kind::link)
      file.local.size = f.target.size();
    struct stat about {};
    if (::lstat(f.disk_path.c_str(), &about) != 0)
      return file;
    file.mtime =
        std::to_string(about.st_mtim.tv_sec) + "." + std::to_string(1'000'000'000 + about.st_mtim.tv_nsec).substr(1);
    if (target_.has_modes)
      file.mode = about.st_mode & 07777;
    return file;
  }

  /// Whether a link at this path would replace a file or a folder that is then gone, without having been asked to.
  bool would_lose_data(const std::string& link) const {
    const auto same = remote_.find(link), below = remote_.lower_bound(link + "/");
    return !target_.keeps_versions && !c_.given().has("delete")
           && ((same != remote_.end() && !same->second.is_link)
               || (below != remote_.end() && below->first.starts_with(link + "/")));
  }

  void consider(const found_file& f) {
    if (f.path.empty())
      return;
    if (f.type != found_file::kind::empty_folder) {
      plan_.is_source_empty = false;
      for (auto slash = f.path.find('/'); slash != std::string::npos; slash = f.path.find('/', slash + 1))
        folders_with_files_.insert(f.path.substr(0, slash));
    }
    if (f.type == found_file::kind::link && (!target_.has_modes || would_lose_data(target_.folder + f.path))) {
      ++plan_.skipped_links;
      c_.note("skipped " + printable(f.disk_path)
              + (target_.has_modes ? ": a symbolic link replaces stored data only with --delete or --versions"
                                   : ": the node is too old to store symbolic links"));
    } else if (f.unsized) {
      plan_.failures.push_back(failure_of(f, fail(errc::unsupported, "The file does not report its real size.")));
    } else if (const auto added = add(describe(f)); !added) {
      plan_.failures.push_back(failure_of(f, added.error()));
    }
  }

  /// A folder with entries gets an entry of its own only to keep its mode and time, because S3 clients see that entry.
  void consider_parent(const found_file& f) {
    auto folder = describe(f);
    folder.is_parent = true;
    const bool is_wanted =
        remote_.contains(folder.path) || (folder.mode && (target_.keeps_versions || *folder.mode != (0777 & ~umask_)));
    if (is_wanted && !planned_folders_.contains(folder.path))
      if (const auto added = add(std::move(folder)); !added)
        plan_.failures.push_back(failure_of(f, added.error()));
  }

  /// A file of the same size counts as unchanged if its modification time is the recorded one, or else its CID.
  result<bool> has_same_bytes(const planned_file& f, const remote_file& remote) const {
    const bool is_link = f.local.type == found_file::kind::link;
    if (remote.is_lost || remote.size != f.local.size || remote.is_link != is_link)
      return false;
    if (is_link) {
      md5_stream md5;
      md5.update(as_bytes(f.local.target));
      return to_hex(md5.current()) == remote.etag;
    }
    if (remote.size == 0 || (!c_.given().has("checksum") && !f.mtime.empty() && remote.mtime == f.mtime))
      return true;
    WEIR_TRY(const auto local_cid, cid_of_local_file(f.local.disk_path));
    return local_cid == remote.cid;
  }

  static void set_source(planned_file& f, const std::string& path, const remote_file& remote) {
    f.source = path;
    f.source_etag = remote.etag;
    f.content_type = path == f.path ? remote.content_type : std::string{};
  }

  status add(planned_file f) {
    if (f.local.type == found_file::kind::empty_folder)
      planned_folders_.insert(f.path);
    if (const auto known = remote_.find(f.path); known != remote_.end()) {
      known->second.is_matched = true;
      WEIR_TRY(const bool same, has_same_bytes(f, known->second));
      if (same) {
        plan_.unchanged += f.is_parent ? 0 : 1;
        set_source(f, f.path, known->second);
        if (f.mode && (known->second.mode != std::uint64_t{*f.mode} || known->second.mtime != f.mtime))
          plan_.copies.push_back(std::move(f));
        return {};
      }
    }
    WEIR_TRY(f.displaces, target_.has_modes ? check_displacement(f) : false);
    WEIR_CHECK(find_moved(f));
    (f.source.empty() ? plan_.files : plan_.copies).push_back(std::move(f));
    return {};
  }

  /// A moved file keeps its size and time. Its CID decides.
  status find_moved(planned_file& f) const {
    const auto candidate = by_size_and_time_.find({f.local.size, f.mtime});
    if (candidate == by_size_and_time_.end() || candidate->second == f.path || f.displaces
        || f.local.type != found_file::kind::file || !target_.has_modes || c_.given().has("encrypt"))
      return {};
    WEIR_TRY(const auto local_cid, cid_of_local_file(f.local.disk_path));
    if (const auto& remote = remote_.at(candidate->second); remote.cid == local_cid)
      set_source(f, candidate->second, remote);
    return {};
  }

  /// A folder replaces a file as a new file does. A file replaces a whole folder only if that is asked for, or if the
  /// collection keeps what it replaces.
  result<bool> check_displacement(const planned_file& f) {
    bool displaces = false;
    for (auto slash = f.path.find('/'); slash != std::string::npos; slash = f.path.find('/', slash + 1))
      if (const auto file = remote_.find(f.path.substr(0, slash)); file != remote_.end())
        displaces = file->second.is_matched = true;
    const auto below = f.path + "/";
    for (auto at = remote_.lower_bound(below); at != remote_.end() && at->first.starts_with(below); ++at) {
      if (!target_.keeps_versions && !c_.given().has("delete"))
        return fail(errc::already_exists, "The collection has a folder at this path. Pass --delete to replace it.");
      displaces = at->second.is_matched = true;
    }
    return displaces;
  }

  /// What the collection has at the path of a data folder is kept like an excluded path: the walk has not seen it gone.
  void list_extra_paths(const path_filter& filter) {
    noted_paths of_nodes;
    for (const auto& [path, file] : remote_) {
      auto inside = std::string_view{path}.substr(target_.folder.size());
      if (filter.is_in_data_folder(inside)) {
        of_nodes.add(path);
        continue;
      }
      const bool is_folder = inside.ends_with('/');
      inside.remove_suffix(is_folder ? 1 : 0);
      if (!file.is_matched && !inside.empty() && !excludes_path(excluded_, inside, is_folder))
        plan_.extra_paths.push_back(path);
    }
    if (of_nodes.count > 0)
      c_.note("warning: the collection has " + counted(of_nodes.count, "path") + " from a data folder, such as "
              + printable(of_nodes.first.front())
              + ". They may hold the node's keys, and --delete keeps them. Remove them with `weir rm`.");
  }

  /// A folder that has lost all its files looks like the mount point of a disk that is not mounted.
  void report_emptied_folders(const std::vector<std::string>& folders) {
    const std::set<std::string> local{folders.begin(), folders.end()};
    std::set<std::string> emptied;
    for (const auto& path : plan_.extra_paths) {
      const auto inside = path.ends_with('/') ? std::string{} : path.substr(target_.folder.size());
      auto slash = inside.find('/');
      while (slash != std::string::npos && folders_with_files_.contains(inside.substr(0, slash)))
        slash = inside.find('/', slash + 1);
      if (slash != std::string::npos && local.contains(inside.substr(0, slash)))
        emptied.insert(inside.substr(0, slash));
    }
    for (const auto& path : emptied)
      plan_.failures.push_back(fail(errc::precondition,
                                    "The folder has none of its files left. Check that its disk is mounted. If they "
                                    "were deleted, remove the folder too, or pass --allow-empty.",
                                    printable((std::filesystem::path{c_.argument(0)} / path).string())));
  }

  context& c_;
  const sync_target& target_;
  const ignore_rules& excluded_;
  mode_t umask_;
  std::map<std::string, remote_file> remote_;
  std::map<std::pair<std::uint64_t, std::string>, std::string> by_size_and_time_;
  std::set<std::string> planned_folders_, folders_with_files_;
  sync_plan plan_;
};

} // namespace

error failure_of(const found_file& f, const error& why) {
  return fail(why.code, why.message.empty() ? std::string{info(why.code).title} : why.message, printable(f.disk_path));
}

result<sync_plan> make_plan(context& c, const sync_target& target, const ignore_rules& excluded) {
  return sync_planner{c, target, excluded}.run();
}

} // namespace weir::cli::folder_sync
