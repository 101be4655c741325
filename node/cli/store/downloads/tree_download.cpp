#include "node/cli/store/downloads/tree_download.hpp"

#include "node/cli/crew.hpp"
#include "node/cli/store/downloads/disk_probe.hpp"
#include "node/cli/store/downloads/file_batch.hpp"
#include "node/cli/store/downloads/partial_download.hpp"
#include "node/cli/support/shared.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <climits>
#include <ostream>
#include <set>

#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t parallel_downloads = 8;
constexpr std::uint64_t max_named_failures = 8;

error differs_from_stored(const fs::path& at) {
  return fail(errc::already_exists, "The local file differs. Pass --force to overwrite it.", at.string());
}

/// Returns nothing unless a regular file is there. Only a link that the user named is followed.
std::optional<struct stat> regular_file_at(const fs::path& at, bool is_named) {
  struct stat local {};
  if (at == "-" || (is_named ? ::stat(at.c_str(), &local) : ::lstat(at.c_str(), &local)) != 0
      || !S_ISREG(local.st_mode))
    return std::nullopt;
  return local;
}

bool is_link(const tree_entry& entry) {
  return entry.type == entry_type::link;
}

bool has_recorded_time(const tree_entry& file, const struct stat& local) {
  const auto& mtime = file.attributes.mtime;
  return mtime && mtime->seconds == local.st_mtim.tv_sec && mtime->nanoseconds == local.st_mtim.tv_nsec;
}

bool may_be_local(errc code) {
  return code == errc::io || code == errc::not_found || code == errc::disk_full;
}

} // namespace

tree_download::tree_download(context& c, stored_tree& tree, progress& bar, output_sync& disks)
    : c_{c}, tree_{tree}, reader_{tree}, force_{c.given().has("force")}, continues_{c.given().has("continue")},
      renames_{c.given().has(rename_option.name)}, writer_{c, write_style::download, disks}, bar_{bar} {}

result<fs::path> tree_download::path_in(const fs::path& folder, const tree_entry& top) {
  if (!unixfs::is_safe_name(top.name))
    return fail(errc::invalid_path, "The stored name is not a valid file name. Pass a new name with -o.",
                printable(top.name));
  local_names names{folder, renames_, std::bind_front(&tree_download::note_other_name, this)};
  const auto name = names.choose({}, top.name, top.type == entry_type::folder);
  if (!name)
    return fail(name.error().code, name.error().message + " Pass a new name with -o, or --rename-refused.");
  return folder / *name;
}

status tree_download::write_named_file(const tree_entry& file, const std::string& out, byte_range range) {
  if (out != "-")
    writer_.remove_unfinished_files(fs::path{out}.parent_path());
  return save(c_.node(), file, out, true, range);
}

status tree_download::write_file(const tree_entry& file, const fs::path& out, byte_range range) {
  writer_.remove_unfinished_files(out.parent_path());
  return save(c_.node(), file, out, false, range);
}

/// Deletes what a power cut has left of a download: an empty file, or one with the recorded time that has only the
/// first bytes. Neither has anything that the stored file lacks.
status tree_download::remove_if_truncated(client& node, const tree_entry& file, const fs::path& out, bool is_named) {
  const auto local = regular_file_at(out, is_named);
  if (!local || file.type != entry_type::file || static_cast<std::uint64_t>(local->st_size) >= file.size.value_or(0))
    return {};
  bool is_truncated = local->st_size == 0;
  if (!is_truncated && !force_ && has_recorded_time(file, *local)) {
    WEIR_TRY(is_truncated, reader_.starts_with_file(node, file, out));
  }
  std::error_code missing;
  return is_truncated ? remove_file(fs::canonical(out, missing)) : status{};
}

/// Only the bytes decide, never the size and time. Their CIDs are compared first, because that downloads nothing.
result<bool> tree_download::is_present(client& node, const tree_entry& file, const fs::path& out, bool is_named) {
  WEIR_CHECK(remove_if_truncated(node, file, out, is_named));
  if (!regular_file_at(out, is_named) || (force_ && ::faccessat(AT_FDCWD, out.c_str(), R_OK, AT_EACCESS) != 0))
    return false;
  WEIR_TRY(bool same, reader_.has_same_parts(file, out));
  if (!same) {
    WEIR_TRY(same, reader_.is_same_file(node, file, out, true));
  }
  if (!same && !force_)
    return differs_from_stored(out);
  return same;
}

byte_sink tree_download::with_progress(const byte_sink& sink) {
  return [this, &sink](bytes_view data) -> status {
    WEIR_CHECK(sink(data));
    const std::lock_guard lock{mutex_};
    bar_.update(bytes_ += data.size());
    return {};
  };
}

status tree_download::save(client& node, const tree_entry& file, const fs::path& out, bool is_named, byte_range range) {
  WEIR_TRY(const bool present, continues_ ? is_present(node, file, out, is_named) : false);
  const bool is_whole = range.offset == 0 && range.max_length >= file.size.value_or(0);
  if (present) {
    if (std::error_code missing; is_whole)
      writer_.attributes().repair(is_named ? fs::canonical(out, missing) : out, file);
    if (is_named || file.path.empty()) // the folders of a tree are noted when they are made
      writer_.keep_file(out);
    note_written(file, out);
    const std::lock_guard lock{mutex_};
    ++skipped_;
    return {};
  }
  const auto resume = [&](const byte_feed& kept, const byte_sink& write) {
    const auto replay = [&](const byte_sink& verify) { return kept ? kept(with_progress(verify)) : status{}; };
    return reader_.read(node, file, with_progress(write), range, replay);
  };
  const bool may_resume =
      is_whole && file.is_unixfs && file.size >= partial_download::min_file_size && writer_.has_continue_option();
  const auto version = may_resume ? tree_.version_of(file) : std::string{};
  const output_path to{.path = out, .is_named = is_named};
  const auto size = std::min(file.size.value_or(0), range.max_length);
  room_.begin_file(node, out, size);
  const auto written = version.empty() ? writer_.write_file(file, to, std::bind_front(resume, byte_feed{}), is_whole)
                                       : writer_.write_resumable_file(file, to, version, resume);
  room_.end_file(size);
  if (!written)
    return written.error();
  note_written(file, out);
  const std::lock_guard lock{mutex_};
  if (!file.is_unixfs)
    c_.note((file.path.empty() ? file.cid : file.path)
            + " is not UnixFS, so only its own block is written. `weir dag export` also writes the blocks that it "
              "links to.");
  return {};
}

bool tree_download::save_small_file(client& node, const tree_entry& file, const fs::path& out) {
  const auto read = [&](const byte_sink& write) { return reader_.read(node, file, write); };
  if (!file.prefetched && !(node.is_local() && file_batch::is_small(file)))
    return false;
  room_.begin_file(node, out, *file.size);
  const bool is_written = writer_.try_write_new_file(file, out, std::cref(read));
  room_.end_file(*file.size);
  if (!is_written)
    return false;
  note_written(file, out);
  const std::lock_guard lock{mutex_};
  bar_.update(bytes_ += *file.size);
  return true;
}

status tree_download::write_link(const tree_entry& link, const fs::path& out) {
  WEIR_TRY(const auto target, reader_.link_target(c_.node(), link));
  if (std::error_code missing; continues_ && fs::read_symlink(out, missing).native() == target && !missing) {
    writer_.attributes().apply_to_link(out, link);
    ++skipped_;
    return {};
  }
  WEIR_CHECK(writer_.write_link(link, {out}, target));
  note_written(link, out);
  return {};
}

void tree_download::note_written(const tree_entry& entry, const fs::path& out) {
  if (auto key = hard_link_key(entry); !key.empty()) {
    const std::lock_guard lock{mutex_};
    linkable_.insert_or_assign(std::move(key), out);
  }
}

status tree_download::write_further_name(const tree_entry& entry, const fs::path& out) {
  if (continues_)
    WEIR_CHECK(remove_if_truncated(c_.node(), entry, out, false));
  const auto first = linkable_.find(hard_link_key(entry));
  std::error_code missing;
  const bool may_stay =
      first != linkable_.end() && continues_
      && (force_ ? fs::equivalent(first->second, out, missing) : fs::exists(fs::symlink_status(out, missing)));
  if (first != linkable_.end() && !may_stay) {
    WEIR_TRY(const bool is_linked, writer_.write_hard_link(entry, first->second, out));
    if (is_linked)
      return {};
  }
  return entry.type == entry_type::link ? write_link(entry, out) : save(c_.node(), entry, out, false, {});
}

result<std::string> tree_download::make_folders(const std::string& stored) {
  while (!open_folders_.empty() && !(stored + "/").starts_with(open_folders_.back().stored + "/"))
    open_folders_.pop_back();
  for (;;) {
    const auto last = open_folders_.empty() ? made_folder{{}, std::string{}} : open_folders_.back();
    if (!last.local || last.stored == stored)
      return last.local;
    auto next = stored.substr(0, stored.find('/', last.stored.size() + 1));
    auto local = names_->choose(*last.local, next, true);
    if (const auto made = local ? writer_.make_folder({out_ / *local}) : status{}; !made)
      local = made.error();
    open_folders_.push_back({std::move(next), std::move(local)});
  }
}

status tree_download::place(tree_entry& entry) {
  WEIR_CHECK(check_relative_path(entry.path));
  const bool is_folder = entry.type == entry_type::folder;
  const auto slash = entry.path.rfind('/');
  WEIR_TRY(entry.local_path,
           make_folders(is_folder ? entry.path : entry.path.substr(0, slash == std::string::npos ? 0 : slash)));
  if (!is_folder) {
    WEIR_TRY(entry.local_path, names_->choose(entry.local_path, entry.path, false));
  }
  return {};
}

void tree_download::note_other_name(const std::string& stored, const std::string& local) {
  const std::lock_guard lock{mutex_};
  print_line(renames_ ? "renamed: " + stored + " -> " + local
                      : "warning: the disk takes the folder " + stored + " for " + local + ", so that has its files.");
}

void tree_download::print_line(const std::string& text) {
  if (error_is_terminal() && !c_.json())
    c_.err() << "\r\x1b[K"; // erases the progress bar
  c_.note(text);
}

/// Runs before anything is written into the folder, so that a private folder is private from the start.
void tree_download::prepare_folder(const fs::path& at, const tree_entry& folder) {
  if (const auto opened = tree_writer::open_folder({at}))
    attribute_restorer::protect(opened->get(), folder);
  writer_.remove_unfinished_files(at);
}

void tree_download::queue_files(crew& workers, std::vector<tree_entry> files, const fs::path& out) {
  workers.add([this, files = std::move(files), out](client& node) {
    for (const auto& file : files)
      if (record(node, file, {}) && !save_small_file(node, file, out / file.local_path))
        (void)record(node, file, save(node, file, out / file.local_path, false, {}));
  });
}

/// Takes from `top` the attributes that a folder with other files must not get.
status tree_download::open_top(tree_entry& top, const fs::path& out) {
  if (std::error_code missing; fs::exists(out, missing)) {
    WEIR_CHECK(writer_.check_folder(out, [&](const auto& visit) { return tree_.walk(c_.node(), visit); }));
    if (!force_ && !continues_ && ::faccessat(AT_FDCWD, out.c_str(), W_OK | X_OK, AT_EACCESS) != 0)
      return os_error(errno, "The folder is not writable; change its permissions, or choose another output path", out);
    if (!fs::is_empty(out, missing)) { // it has other files too, as the home folder does
      if (top.attributes.mode && *top.attributes.mode != static_cast<unsigned>(fs::status(out, missing).permissions()))
        writer_.attributes().note_dropped("the mode, because the folder already had files", top);
      else if (!extra_of(top).xattrs.empty())
        writer_.attributes().note_dropped("attributes, because the folder already had files", top);
      top.attributes.mode.reset();
      top.extra.clear();
    }
  }
  WEIR_CHECK(writer_.make_folder({.path = out, .is_named = true}));
  prepare_folder(out, top);
  struct stat about {};
  device_ = ::stat(out.c_str(), &about) == 0 ? about.st_dev : 0;
  out_ = out;
  names_.emplace(out, renames_, std::bind_front(&tree_download::note_other_name, this));
  return {};
}

status tree_download::write_folder(const tree_entry& top, const fs::path& out) {
  std::vector<tree_entry> links, folders{top};
  std::set<std::string> linked;
  WEIR_CHECK(open_top(folders.front(), out));
  crew workers{c_.node(), parallel_downloads};
  file_batch batch{tree_.batch_dataset()};
  const auto receive = [&](std::vector<tree_entry> files) {
    const auto arrived_links = std::ranges::stable_partition(files, std::not_fn(is_link));
    std::ranges::move(arrived_links, std::back_inserter(links));
    files.erase(arrived_links.begin(), arrived_links.end());
    queue_files(workers, std::move(files), out);
    return record(c_.node(), top, {});
  };
  const auto add_to_batch = [&](const tree_entry& entry) {
    if (!batch.has_room_for(entry))
      batch.fetch(c_.node(), receive);
    batch.add(entry);
  };
  const auto take_file = [&](const tree_entry& file) {
    if (std::error_code missing; !batch.accepts(file) || (continues_ && fs::exists(out / file.local_path, missing)))
      return queue_files(workers, {file}, out);
    add_to_batch(file);
  };
  const auto is_first_name = [&](const tree_entry& file) {
    const auto key = hard_link_key(file);
    std::error_code missing; // --continue prefers a name that is there
    return key.empty() || ((!continues_ || fs::exists(out / file.local_path, missing)) && linked.insert(key).second);
  };
  const auto take = [&](tree_entry entry) -> status {
    if (!entry.problem)
      return entry.problem;
    WEIR_CHECK(place(entry));
    const bool is_folder = entry.type == entry_type::folder;
    if (is_folder)
      prepare_folder(out / entry.local_path, entry);
    if (entry.type == entry_type::file && is_first_name(entry))
      take_file(entry);
    else if (is_link(entry) && !entry.target && entry.size < PATH_MAX && batch.accepts(entry))
      add_to_batch(entry); // its target is stored like a file's bytes
    else if (!is_folder || !entry.attributes.empty())
      (is_folder ? folders : links).push_back(entry);
    return {};
  };
  const auto listed = tree_.walk(c_.node(), [&](const tree_entry& entry) -> result<bool> {
    WEIR_CHECK(record(c_.node(), entry, take(entry)));
    return true;
  });
  if (record(c_.node(), top, {})) // no error has ended the download
    batch.fetch(c_.node(), receive);
  workers.finish();
  if (!listed || !fatal_)
    return listed ? fatal_ : listed;
  std::ranges::stable_sort(links, {}, &tree_entry::type); // symbolic links come after all files
  for (const auto& link : links)
    WEIR_CHECK(record(c_.node(), link, write_further_name(link, out / link.local_path)));
  if (failures_ == 0)
    writer_.remove_unused_partial_files();
  // Last and from the inside, because writing into a folder changes its time, and its mode can forbid entering it.
  for (auto folder = folders.rbegin(); folder != folders.rend(); ++folder)
    if (const auto opened = tree_writer::open_folder({out / folder->local_path}))
      writer_.attributes().apply(opened->get(), *folder);
  return outcome();
}

status tree_download::check_goes_on(client& node, const tree_entry& entry, const error& why) {
  if (entry.problem && may_be_local(why.code)) {
    // A disk that has room for the file has refused only its size, as FAT does from 4 GiB on.
    if (std::error_code unknown;
        why.code == errc::disk_full && fs::space(out_, unknown).available < entry.size.value_or(0))
      return why;
    if (auto usable = check_disk_takes_files(out_, device_); !usable)
      return why.code == errc::disk_full ? why : usable;
  }
  if (concerns_one_path(why))
    return tree_.check_reachable(node);
  const bool is_of_path = !entry.problem || may_be_local(why.code) || why.code == errc::invalid_path
                          || why.code == errc::already_exists || why.code == errc::too_large
                          || why.code == errc::changed;
  return is_of_path ? status{} : why;
}

status tree_download::record(client& node, const tree_entry& entry, const status& outcome) {
  const auto goes_on = outcome ? status{} : check_goes_on(node, entry, outcome.error());
  const std::lock_guard lock{mutex_};
  if (fatal_)
    fatal_ = goes_on;
  if (outcome || !goes_on)
    return fatal_;
  if (++failures_ == 1)
    first_failure_ = outcome.error();
  const auto text = entry.path + ": " + outcome.error().message;
  const bool is_of_block = cid::parse(outcome.error().value).ok();
  if (c_.json() && failures_ <= max_named_failures)
    failed_paths_ += " " + text;
  else
    print_line("not written: " + text + (is_of_block ? " (value: " + outcome.error().value + ")" : ""));
  return fatal_;
}

status tree_download::outcome() const {
  if (failures_ == 0)
    return {};
  const bool can_rename = names_->has_refused() && !renames_ && c_.which().find_option(rename_option.name) != nullptr;
  return fail(first_failure_.code,
              counted(failures_, "path") + " could not be retrieved or written. All others were written."
                  + (writer_.can_continue() ? " --continue retries only what is missing." : "")
                  + (can_rename ? " --rename-refused writes names in a spelling that the disk takes." : "")
                  + failed_paths_ + (c_.json() && failures_ > max_named_failures ? " …" : ""),
              first_failure_.value);
}

} // namespace weir::cli
