#include "storage/datasets/rescan/source_comparison.hpp"

#include "storage/datasets/rescan/stored_files.hpp"
#include "storage/support/deletion_guard.hpp"

#include <algorithm>

namespace weir::datasets {

namespace comparison {

/// Lists the differences between the source and the catalog: new and changed entries as they are, vanished ones as
/// dropped.
class difference_finder {
public:
  difference_finder(const scan_options& source, deletion_options deletion, catalog known, stored_files& stored,
                    list_writer& out, const interruption& check)
      : source_{source}, deletion_{deletion}, known_{std::move(known)}, stored_{stored}, out_{out}, check_{check} {}

  template <class Next, class Path>
  status run(Next next_entry, Path failed_path) {
    known_.include_replaced();
    WEIR_TRY(item_, known_.next());
    for (;;) {
      WEIR_CHECK(check_());
      const result<std::optional<list_entry>> found = next_entry();
      if (!found && !is_skippable(found.error()))
        return found.error();
      if (found && !*found)
        break;
      WEIR_CHECK(found ? visit(**found) : pass_unreadable(failed_path()));
    }
    WEIR_CHECK(pass_vanished(std::nullopt));
    WEIR_CHECK(leave_folders({}));
    const auto& top = open_.front();
    if (looks_unmounted(top.has_files, top.loses_files, deletion_.allow_empty))
      return emptied_source_error(printable_path(source_.source));
    return {};
  }

  bool has_differences = false;     ///< of files, or vanished paths
  std::vector<std::string> emptied; ///< the outermost folders that look unmounted, in order

private:
  struct open_folder {
    std::string path;
    std::size_t first_emptied = 0;
    bool has_files = false, loses_files = false;
  };

  status visit(const list_entry& entry) {
    WEIR_CHECK(pass_vanished(entry.path));
    WEIR_CHECK(leave_folders(entry.path));
    if (entry.kind == entry_kind::folder)
      open_.push_back({entry.path, emptied.size()});
    else
      open_.back().has_files = true;
    const bool is_known = item_ && item_->path == entry.path;
    const bool is_stored =
        is_known && item_->has_version(entry) && !has_doubtful_ctime(source_, entry, item_->current.front());
    if (is_known) {
      WEIR_TRY(item_, known_.next());
    }
    if (is_stored)
      return {};
    if (entry.kind == entry_kind::file) {
      has_differences = true;
      stored_.expect(entry.size);
    }
    return out_.add(entry);
  }

  status pass_unreadable(const std::string& path) {
    WEIR_CHECK(pass_vanished(path));
    while (item_ && (item_->path == path || is_below(item_->path, path))) {
      WEIR_CHECK(check_());
      WEIR_TRY(item_, known_.next());
    }
    return {};
  }

  /// Whether the entry or a folder above it is excluded.
  bool is_excluded(const list_entry& entry) const {
    for (std::string_view path = entry.path; source_.is_excluded && !path.empty(); path = parent_of(path))
      if (source_.is_excluded(path, entry.kind == entry_kind::folder || path != entry.path))
        return true;
    return false;
  }

  /// Without `until`, passes all the rest.
  status pass_vanished(std::optional<std::string_view> until) {
    while (item_ && (until ? compare_paths(item_->path, *until) < 0 : deletion_.drops_vanished)) {
      WEIR_CHECK(check_());
      const bool may_drop = deletion_.drops_vanished && !item_->current.empty();
      const bool is_left_out = may_drop && is_excluded(item_->current.front());
      if (may_drop && (!is_left_out || deletion_.drops_excluded)) {
        WEIR_CHECK(leave_folders(item_->path));
        open_.back().loses_files |= !is_left_out && item_->current.front().kind != entry_kind::folder;
        has_differences = true;
        for (const auto& entry : known_.as_dropped(*item_))
          WEIR_CHECK(out_.add(entry));
      }
      WEIR_TRY(item_, known_.next());
    }
    return {};
  }

  /// Leaves the folders that do not contain `path`.
  status leave_folders(std::string_view path) {
    while (open_.size() > 1 && !is_below(path, open_.back().path)) {
      auto folder = std::move(open_.back());
      open_.pop_back();
      open_.back().has_files |= folder.has_files;
      open_.back().loses_files |= folder.loses_files;
      if (!looks_unmounted(folder.has_files, folder.loses_files, deletion_.allow_empty))
        continue;
      emptied.resize(folder.first_emptied);
      if (emptied.size() == max_named_skips)
        return fail(
            errc::precondition,
            "More than 10,000 folders have none of their files left. Check that their disks are mounted, or pass "
            "--allow-empty.",
            printable_path(source_.source));
      emptied.push_back(std::move(folder.path));
    }
    return {};
  }

  const scan_options& source_;
  deletion_options deletion_;
  catalog known_;
  stored_files& stored_;
  list_writer& out_;
  const interruption& check_;
  std::optional<catalog_item> item_;
  std::vector<open_folder> open_ = std::vector<open_folder>(1);
};

/// Finds the stored bytes of the new and changed files, before the guard judges the folders that have lost theirs.
class move_matcher {
public:
  move_matcher(const std::filesystem::path& folder, stored_files& stored, const interruption& check)
      : folder_{folder}, stored_{stored}, check_{check} {}

  /// Removes the folders from `emptied` whose files and links were all found at other paths.
  status release_moved(const cid& differences, std::vector<std::string>& emptied) {
    constexpr std::size_t chains = 1 << 20;
    if (emptied.empty())
      return {};
    WEIR_TRY(found_, scratch_map::create(folder_, chains));
    WEIR_CHECK(each_difference(differences, std::bind_front(&move_matcher::match, this)));
    std::vector<std::string> guarded;
    auto folder = emptied.begin();
    WEIR_CHECK(each_difference(differences, [&](const list_entry& entry) -> status {
      while (folder != emptied.end() && compare_paths(*folder, entry.path) < 0 && !is_below(entry.path, *folder))
        ++folder;
      if (!entry.dropped || entry.kind == entry_kind::folder || folder == emptied.end()
          || !is_below(entry.path, *folder))
        return {};
      WEIR_TRY(const bool has_moved, found_->contains(key_of_bytes(entry)));
      if (!has_moved)
        guarded.push_back(*folder++);
      return {};
    }));
    emptied = std::move(guarded);
    return {};
  }

  /// As `stored_files::find`. It reads no file a second time.
  result<std::vector<list_entry>> find(const list_entry& file) {
    if (!found_)
      return stored_.find(file);
    WEIR_TRY(const auto encoded, found_->values("path " + file.path, SIZE_MAX));
    std::vector<list_entry> parts;
    for (auto part = encoded.rbegin(); part != encoded.rend(); ++part) {
      WEIR_TRY(parts.emplace_back(), decode_entry(*part));
    }
    return parts;
  }

private:
  static std::string key_of_bytes(const list_entry& part) {
    return part.kind == entry_kind::symlink ? "link " + part.target
                                            : "part " + std::to_string(part.offset) + " " + part.node.text();
  }

  status each_difference(const cid& list, const std::function<status(const list_entry&)>& visit) const {
    WEIR_TRY(auto entries, list_reader::open(folder_, list));
    for (;;) {
      WEIR_CHECK(check_());
      WEIR_TRY(const auto entry, entries.next());
      if (!entry)
        return {};
      WEIR_CHECK(visit(*entry));
    }
  }

  status match(const list_entry& entry) {
    if (entry.dropped || entry.kind == entry_kind::folder)
      return {};
    if (entry.kind == entry_kind::symlink)
      return found_->add_first(key_of_bytes(entry));
    WEIR_TRY(const auto parts, stored_.find(entry));
    for (const auto& part : parts) {
      WEIR_CHECK(found_->add("path " + entry.path, encode_entry(part)));
      WEIR_CHECK(found_->add_first(key_of_bytes(part)));
    }
    return {};
  }

  const std::filesystem::path& folder_;
  stored_files& stored_;
  const interruption& check_;
  std::optional<scratch_map> found_; ///< only if a folder looks unmounted
};

/// Merges the differences that need no CAR with those entries of the earlier path list that still hold.
///
/// New folders and links go into the next CAR, if files need one anyway. That is known only at the end, so two lists
/// are written, of which one has them.
class path_list_writer {
public:
  path_list_writer(catalog known, move_matcher& stored, const std::vector<std::string>& emptied,
                   const interruption& check)
      : known_{std::move(known)}, stored_{stored}, emptied_{emptied}, check_{check} {}

  /// Returns no CID if no difference went into the list.
  result<cid> run(const std::filesystem::path& folder, list_reader differences) {
    WEIR_TRY(files_only_, list_writer::create(folder));
    WEIR_TRY(with_folders_, list_writer::create(folder));
    known_.include_replaced();
    WEIR_TRY(item_, known_.next());
    for (;;) {
      WEIR_CHECK(check_());
      WEIR_TRY(const auto entry, differences.next());
      if (!entry)
        break;
      while (item_ && compare_paths(item_->path, entry->path) < 0)
        WEIR_CHECK(pass_item(true));
      WEIR_CHECK(add_difference(*entry));
    }
    if (!has_changed_)
      return cid{};
    while (item_)
      WEIR_CHECK(pass_item(true));
    return (needs_car_ ? files_only_ : with_folders_)->finish();
  }

private:
  status add(const list_entry& entry) {
    WEIR_CHECK(files_only_->add(entry));
    return with_folders_->add(entry);
  }

  status pass_item(bool keeps) {
    WEIR_CHECK(check_());
    for (const auto& part : item_->current)
      if (keeps && part.is_listed)
        WEIR_CHECK(add(part));
    for (auto part = item_->all.begin(); keeps && part != item_->all.end() && part->dropped; ++part)
      if (part->has_car || !item_->all.back().dropped) // otherwise it neither hides a version nor keeps a CAR listed
        WEIR_CHECK(add(*part));
    WEIR_TRY(item_, known_.next());
    return {};
  }

  bool is_guarded(const std::string& path) {
    while (next_emptied_ < emptied_.size() && compare_paths(emptied_[next_emptied_], path) < 0
           && !is_below(path, emptied_[next_emptied_]))
      ++next_emptied_;
    return next_emptied_ < emptied_.size() && is_below(path, emptied_[next_emptied_]);
  }

  status add_difference(const list_entry& entry) {
    const bool is_known = item_ && item_->path == entry.path;
    if (entry.kind != entry_kind::file && !entry.dropped) {
      WEIR_CHECK(is_known ? pass_item(true) : status{});
      return with_folders_->add(entry); // the last entry of a path is its newest
    }
    std::vector<list_entry> listed;
    if (!entry.dropped) {
      WEIR_TRY(listed, stored_.find(entry));
      needs_car_ |= listed.empty();
    } else if (!is_guarded(entry.path)) {
      listed.push_back(entry);
    }
    if (listed.empty())
      return {};
    has_changed_ = true;
    WEIR_CHECK(is_known ? pass_item(false) : status{});
    for (const auto& each : listed)
      WEIR_CHECK(add(each));
    return {};
  }

  catalog known_;
  move_matcher& stored_;
  const std::vector<std::string>& emptied_;
  const interruption& check_;
  std::unique_ptr<list_writer> files_only_, with_folders_;
  std::optional<catalog_item> item_;
  std::size_t next_emptied_ = 0;
  bool has_changed_ = false, needs_car_ = false;
};

status walk(const scan_options& source, difference_finder& finder, const interruption& check) {
  if (source.remote) {
    remote_walk objects{source.remote, {}};
    objects.exclude(source.is_excluded);
    return finder.run([&] { return objects.next(check); }, [&] { return objects.path(); });
  }
  WEIR_TRY(auto files, folder_walk::open(source.source, {}));
  files.preserve(source.preserved);
  files.exclude(source.is_excluded);
  return finder.run([&] { return files.next(); }, [&] { return files.path(); });
}

} // namespace comparison

result<source_comparison> compare_source(const scan_options& source, const std::vector<catalog_car>& cars,
                                         deletion_options deletion, const interruption& check) {
  stored_files stored{source, check};
  WEIR_TRY(const auto differences, list_writer::create(source.lists));
  WEIR_TRY(auto known, catalog::open(source.lists, cars));
  comparison::difference_finder finder{source, deletion, std::move(known), stored, *differences, check};
  WEIR_CHECK(comparison::walk(source, finder, check));
  source_comparison found;
  if (!finder.has_differences)
    return found;
  WEIR_CHECK(stored.load(cars));
  WEIR_TRY(const auto written, differences->finish());
  comparison::move_matcher moves{source.lists, stored, check};
  WEIR_CHECK(moves.release_moved(written, finder.emptied));
  for (const auto& folder : finder.emptied)
    found.skipped.add(folder, emptied_folder_error());
  WEIR_TRY(auto reader, list_reader::open(source.lists, written));
  const bool has_path_list = std::ranges::any_of(cars, &catalog_car::is_path_list);
  WEIR_TRY(auto earlier, catalog::open(source.lists, has_path_list ? cars : std::vector<catalog_car>{}));
  comparison::path_list_writer writer{std::move(earlier), moves, finder.emptied, check};
  WEIR_TRY(found.path_list, writer.run(source.lists, std::move(reader)));
  return found;
}

} // namespace weir::datasets
