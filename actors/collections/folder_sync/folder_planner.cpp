#include "actors/collections/folder_sync/folder_planner.hpp"

#include "messages/types/text.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/support/checksum.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/deletion_guard.hpp"
#include "storage/vault/vault_store.hpp"

#include <algorithm>
#include <array>

#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace weir::folder_sync {

namespace {

constexpr std::size_t max_folder_depth = 256;

/// FAT and exFAT number their files anew at each mount, and so do many FUSE file systems and SMB shares.
bool has_stable_inodes(const std::string& folder) {
  constexpr auto unstable = std::to_array<std::uint32_t>(
      {MSDOS_SUPER_MAGIC, EXFAT_SUPER_MAGIC, FUSE_SUPER_MAGIC, CIFS_SUPER_MAGIC, SMB2_SUPER_MAGIC});
  struct statfs disk {};
  return ::statfs(folder.c_str(), &disk) != 0
         || !std::ranges::contains(unstable, static_cast<std::uint32_t>(disk.f_type));
}

bool is_file_path(const std::string& path) {
  return !path.ends_with('/');
}

} // namespace

std::uint64_t sync_plan::extra_files() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(extra_paths, is_file_path));
}

folder_planner::folder_planner(const plan_options& options, const collection_listing& stored, walk_observer& observer,
                               sync_plan& plan)
    : options_{options}, stored_{stored}, observer_{observer}, plan_{plan}, walk_{options.source},
      mounts_{options.source, options.limits}, history_{options.mount_points, mounts_,
                                                        std::bind_front(&folder_planner::has_stored_files, this)} {}

std::string folder_planner::disk_path(std::string_view inside) const {
  inside.remove_suffix(inside.ends_with('/') ? 1 : 0);
  return (options_.source + (options_.source.ends_with('/') ? "" : "/")).append(inside);
}

std::string folder_planner::stored_path(const std::string& inside) const {
  return options_.folder + datasets::escape_name(inside);
}

std::string folder_planner::local_name(const std::string& stored) const {
  return datasets::unescape_name(stored);
}

void folder_planner::record(const std::string& inside, const status& outcome) {
  if (!outcome)
    plan_.failures.push_back(failure_of(disk_path(inside), outcome.error()));
}

result<bool> folder_planner::step() {
  if (stack_.empty()) {
    WEIR_CHECK(check_outside_data_folders(options_.source));
    struct stat about {};
    if (::stat(options_.source.c_str(), &about) != 0)
      return os_error(errno, "Cannot read the folder", options_.source);
    WEIR_CHECK(enter({}, about));
  } else if (walk_.has_next()) {
    walk_.next();
    const std::string inside{walk_.inside()};
    const auto place = place_in(options_.source, stack_.back().about);
    const auto outcome = visit(inside);
    if (outcome || !has_vanished(disk_path(inside), place, outcome.error()))
      record(inside, outcome);
    if (!outcome)
      WEIR_CHECK(history_.note_unseen(inside + "/"));
  } else {
    WEIR_CHECK(leave());
  }
  return !stack_.empty();
}

status folder_planner::enter(const std::string& inside, const struct stat& about) {
  if (stack_.size() > max_folder_depth)
    return fail(errc::too_large, "The folders are nested too deeply.");
  if (const int failure = walk_.enter(); failure != 0)
    return os_error(failure, "Cannot read the folder", inside.empty() ? options_.source : disk_path(inside));
  if (!devices_.contains(about.st_dev)) // a device's number can change with each mount, but its first folder stays
    devices_[about.st_dev] = {inside.empty() ? std::nullopt : std::optional{crc32c(as_bytes(inside))},
                              has_stable_inodes(disk_path(inside))};
  stack_.push_back({inside, about, plan_.extra_paths.size(), emptied_.size()});
  return {};
}

/// A folder that has lost all its files looks like the mount point of a disk that is not mounted, so they stay.
/// They are deleted if versions keep them, and an earlier run has recorded that no disk belongs there.
status folder_planner::leave() {
  const auto folder = std::move(stack_.back());
  stack_.pop_back();
  if (options_.deletes)
    WEIR_CHECK(find_extra_paths(folder));
  walk_.next();
  if (stack_.empty()) {
    plan_.excluded_files = static_cast<std::uint64_t>(std::ranges::count_if(excluded_, is_file_path));
    std::ranges::move(excluded_, std::back_inserter(plan_.extra_paths));
  }
  const bool loses_files =
      emptied_.size() > folder.first_emptied
      || std::ranges::any_of(std::span{plan_.extra_paths}.subspan(folder.first_extra), is_file_path);
  if (looks_unmounted(folder.has_files, loses_files, options_.allow_empty)) {
    if (stack_.empty())
      return emptied_source_error(datasets::printable_path(options_.source));
    WEIR_TRY(const bool stays, options_.keeps_versions ? history_.may_lack_disk(folder.inside) : true);
    if (stays) {
      plan_.extra_paths.resize(folder.first_extra);
      emptied_.resize(folder.first_emptied);
      emptied_.push_back(folder.inside);
    }
  }
  if (!folder.has_files && !stack_.empty())
    WEIR_CHECK(history_.note_unseen(folder.inside));
  else if (options_.deletes && emptied_.size() == folder.first_emptied)
    history_.note_mirrored(folder.inside);
  record(folder.inside, plan_folder(folder));
  if (!stack_.empty()) {
    stack_.back().has_files |= folder.has_files;
    return {};
  }
  for (const auto& inside : emptied_)
    record(inside, emptied_folder_error());
  if (folder.has_files) { // else the disk of the source itself may be missing, with the mount points on it
    WEIR_TRY(plan_.mount_points, history_.to_record());
  }
  return {};
}

status folder_planner::visit(const std::string& inside) {
  const auto disk = disk_path(inside);
  struct stat about {};
  const auto skipped_mount = mounts_.left_out(inside + "/"); // even its status may never come
  const int failure = skipped_mount || ::lstat(disk.c_str(), &about) == 0 ? 0 : errno;
  const bool is_folder = failure != 0 || skipped_mount || S_ISDIR(about.st_mode); // a mount point may refuse this user
  observer_.visit(inside, is_folder);
  if (!options_.excluded.empty() && options_.excluded.excludes(inside, is_folder)) {
    if (failure == 0)
      WEIR_CHECK(add_excluded_paths(inside));
    return is_folder ? history_.note_unseen(inside + "/") : status{};
  }
  if (skipped_mount)
    return leave_out(*skipped_mount, inside);
  if (failure != 0)
    return os_error(failure, "The path cannot be read", disk);
  if (is_folder)
    return visit_folder(inside, about);
  if (!S_ISREG(about.st_mode) && !S_ISLNK(about.st_mode)) {
    observer_.note(remark::special_file, inside);
    return options_.deletes ? add_extra_paths(stored_path(inside)) : status{};
  }
  stack_.back().has_entries = true;
  stack_.back().has_files = true;
  return S_ISLNK(about.st_mode) ? visit_link(inside, about) : add(describe(file_kind::file, inside, about));
}

status folder_planner::visit_folder(const std::string& inside, const struct stat& about) {
  const auto disk = disk_path(inside);
  if (about.st_dev != stack_.back().about.st_dev)
    mounts_.note_device_change(inside + "/");
  if (const auto why = mounts_.left_out(inside + "/"))
    return leave_out(*why, inside);
  if (const auto why = walk_.why_unstored())
    return leave_out(*why == unstored_folder::snapshot ? remark::snapshot : remark::data_folder, inside);
  if (vaults::is_vault_folder(disk))
    return leave_out(remark::vault, inside);
  if (options_.limits.exclude_caches && is_cache_folder(disk))
    return leave_out(remark::cache, inside);
  if (disk.ends_with("/lost+found") && ::faccessat(AT_FDCWD, disk.c_str(), R_OK, AT_EACCESS) != 0)
    return {};
  stack_.back().has_entries = true;
  return enter(inside + "/", about);
}

status folder_planner::leave_out(remark why, const std::string& inside) {
  observer_.note(why, inside);
  if (why == remark::cache)
    WEIR_CHECK(add_excluded_paths(inside));
  if (why == remark::other_file_system) {
    WEIR_TRY(const bool was_stored, has_stored_files(inside + "/"));
    if (was_stored)
      plan_.mounted_folders.push_back(stored_path(inside));
  }
  return history_.note_unseen(inside + "/");
}

/// A link replaces a file or a folder that is then gone only if that was asked for.
status folder_planner::visit_link(const std::string& inside, const struct stat& about) {
  auto link = describe(file_kind::link, inside, about);
  WEIR_TRY(const auto same, stored_.find(link.path));
  WEIR_TRY(const auto below, stored_.next_path(link.path + "/", {}));
  const bool loses_data = !options_.keeps_versions && !options_.deletes && ((same && !same->is_link) || !below.empty());
  if (loses_data) {
    observer_.note(remark::skipped_link, inside);
    return {};
  }
  std::error_code failed;
  link.target = std::filesystem::read_symlink(link.disk_path, failed).string();
  link.size = link.target.size();
  if (!failed && mounts_.leads_to_outside_folder(inside, link.target))
    observer_.note(remark::outside_link, inside);
  return failed ? os_error(failed.value(), "The link cannot be read", link.disk_path) : add(std::move(link));
}

/// A folder with entries gets an entry of its own only to keep its attributes, because S3 clients see that entry.
status folder_planner::plan_folder(const open_folder& folder) {
  if (folder.inside.empty() && options_.folder.empty())
    return {};
  auto f = describe(file_kind::folder, folder.inside, folder.about);
  f.is_parent = folder.has_entries || folder.inside.empty();
  WEIR_TRY(const auto known, stored_.find(f.path));
  const bool is_unusual =
      (f.mode && *f.mode != options_.default_folder_mode)
      || (!f.attributes.empty() && f.attributes != extra_attributes{::geteuid(), ::getegid()}.text());
  return !f.is_parent || known || is_unusual || (f.mode && options_.keeps_versions) ? add(std::move(f)) : status{};
}

/// Only a name that a complete listing lacks is gone. So a path that fails, or is left out, keeps all that is below it.
status folder_planner::find_extra_paths(const open_folder& folder) {
  const auto prefix = stored_path(folder.inside);
  for (auto after = prefix;;) {
    WEIR_TRY(auto path, stored_.next_path(prefix, after));
    if (path.empty())
      return {};
    const auto slash = path.find('/', prefix.size());
    path.resize(std::min(slash, path.size()));
    // A name that is both a file and a folder is met twice.
    WEIR_TRY(const auto met, slash == std::string::npos ? std::optional<stored_file>{} : stored_.find(path));
    if (!met && !walk_.has_name(local_name(path.substr(prefix.size()))))
      WEIR_CHECK(add_extra_paths(path));
    after = std::move(path.append(slash == std::string::npos ? "" : "/\xff")); // no UTF-8 text has this byte
  }
}

status folder_planner::add_excluded_paths(const std::string& inside) {
  return options_.deletes && options_.deletes_excluded ? add_extra_paths(stored_path(inside), true) : status{};
}

/// Adds the file at the path and all that is below it. What is excluded needs `deletes_excluded`.
status folder_planner::add_extra_paths(const std::string& path, bool is_excluded) {
  const auto add_one = [this, is_excluded](const std::string& extra) {
    if (!is_excluded
        && !options_.excluded.excludes_path(local_name(extra.substr(options_.folder.size())), !is_file_path(extra)))
      plan_.extra_paths.push_back(extra);
    else if (options_.deletes_excluded)
      excluded_.push_back(extra);
  };
  WEIR_TRY(const auto file, stored_.find(path));
  if (file)
    add_one(path);
  const auto prefix = path + "/";
  for (std::string below;;) {
    WEIR_TRY(below, stored_.next_path(prefix, below));
    if (below.empty())
      return {};
    add_one(below);
  }
}

result<bool> folder_planner::has_stored_files(const std::string& inside) const {
  const auto prefix = stored_path(inside);
  for (auto below = prefix;;) {
    WEIR_TRY(below, stored_.next_path(prefix, below));
    if (below.empty() || is_file_path(below))
      return !below.empty();
  }
}

planned_file folder_planner::describe(file_kind kind, const std::string& inside, const struct stat& about) {
  planned_file f{kind, disk_path(inside), stored_path(inside)};
  f.size = kind == file_kind::file ? static_cast<std::uint64_t>(about.st_size) : 0;
  f.mtime = mtime_of(about);
  f.place = place_in(options_.source, stack_.empty() ? about : stack_.back().about);
  f.mode = about.st_mode & ALLPERMS;
  if (f.size > 0)
    f.change_stamp = change_stamp_of(about);
  if (f.size > 0 && about.st_nlink > 1)
    f.hard_link = std::to_string(about.st_dev) + " " + f.change_stamp;
  auto found = read_extra_attributes(f.disk_path, about, devices_.at(f.place.device).volume);
  f.attributes = std::move(found.text);
  if (!found.dropped.empty())
    observer_.note(remark::dropped_attributes, inside);
  return f;
}

bool folder_planner::has_same_stamp(const planned_file& f, const stored_file& stored) const {
  const auto time_size = f.change_stamp.find('/') + 1;
  return f.change_stamp.empty() || stored.change_stamp == f.change_stamp
         || (!devices_.at(f.place.device).has_stable_inodes
             && stored.change_stamp.starts_with(f.change_stamp.substr(0, time_size)));
}

/// A file of the same size counts as unchanged if its times are the recorded ones, or else its CID.
result<bool> folder_planner::has_same_bytes(planned_file& f, const stored_file& stored) {
  if (stored.is_lost || stored.size != f.size || stored.is_link != (f.kind == file_kind::link))
    return false;
  const bool was_busy = stored.change_stamp == busy_stamp;
  if (f.size == 0)
    return !was_busy;
  const bool has_same_times =
      !was_busy && is_unchanged_by_times(stored.mtime == f.mtime, has_same_stamp(f, stored), options_.ignore_ctime);
  if (has_same_times && !options_.checksum && !stored.is_link)
    return true;
  if (options_.estimates)
    return has_same_times;
  if (!f.cid.empty() && f.chunker == stored.chunker) // another of its names was read
    return f.cid == stored.cid;
  f.chunker = stored.chunker;
  auto hashed = cid_of(f, [this] { return observer_.is_cancelled(); });
  f.needs_upload = !hashed && hashed.error().code == errc::changed;
  if (f.needs_upload)
    return false;
  WEIR_TRY(f.cid, std::move(hashed));
  if (!f.hard_link.empty() && linked_cids_.size() < max_hard_links)
    linked_cids_[f.hard_link] = {f.cid, f.chunker};
  return f.cid == stored.cid;
}

status folder_planner::add(planned_file f) {
  WEIR_TRY(const auto known, stored_.find(f.path));
  const bool was_busy = known && known->change_stamp == busy_stamp;
  f.stores_busy = options_.stores_busy && (options_.keeps_versions || !known || was_busy);
  f.needs_upload = known && known->is_lost; // another entry with these bytes may share the damage
  if (const auto hashed = linked_cids_.find(f.hard_link); hashed != linked_cids_.end())
    std::tie(f.cid, f.chunker) = std::tie(hashed->second.cid, hashed->second.chunker);
  WEIR_TRY(const bool is_same, known ? has_same_bytes(f, *known) : false);
  WEIR_TRY(f.displaces, !is_same || options_.deletes ? check_displacement(f) : false);
  if (is_same && !f.displaces) {
    plan_.unchanged += f.is_parent ? 0 : 1;
    const bool has_new_metadata = (f.mode && (known->mode != std::uint64_t{*f.mode} || known->mtime != f.mtime))
                                  || known->attributes != f.attributes;
    f.is_restamped = !has_new_metadata && (was_busy || !options_.ignore_ctime) && !has_same_stamp(f, *known);
    f.source = f.path;
    f.source_etag = known->etag;
    f.content_type = known->content_type;
    if (has_new_metadata || f.is_restamped)
      plan_.copies.push_back(std::move(f));
    return {};
  }
  if (f.kind == file_kind::file && ::faccessat(AT_FDCWD, f.disk_path.c_str(), R_OK, AT_EACCESS) != 0) {
    const int failure = errno;
    plan_.unstored.emplace(f.size, f.mtime);
    return os_error(failure, "The path cannot be read", f.disk_path);
  }
  plan_.files.push_back(std::move(f));
  return {};
}

/// A folder replaces a file as a new file does. A file replaces a whole folder only if that is asked for, or if the
/// collection keeps what it replaces.
result<bool> folder_planner::check_displacement(const planned_file& f) {
  WEIR_TRY(const auto below, is_file_path(f.path) ? stored_.next_path(f.path + "/", {}) : std::string{});
  if (!below.empty() && !options_.keeps_versions && !options_.deletes && !options_.replaces_folders)
    return fail(errc::already_exists, "The collection has a folder at this path. Pass --delete to replace it.");
  const auto shared = static_cast<std::size_t>(std::ranges::mismatch(f.path, checked_path_).in1 - f.path.begin());
  for (auto slash = f.path.find('/', shared); slash != std::string::npos; slash = f.path.find('/', slash + 1)) {
    WEIR_TRY(const auto file, stored_.find(f.path.substr(0, slash)));
    if (file)
      return true;
  }
  checked_path_ = f.path;
  return !below.empty();
}

} // namespace weir::folder_sync
