#pragma once
// The one walk through a source folder: depth first, in the order of the names, and following no link below the source.
// Backups, `sync`, `add`, CAR files and data sets use it. It holds the names of the folders that it is in, and a copy
// goes on by itself.
#include "storage/support/file.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace weir {

/// What no walk enters below its source.
enum class unstored_folder : std::uint8_t { data_folder, snapshot };

/// The sentence that says why the folder is left out.
std::string unstored_folder_note(unstored_folder why, const std::string& path);

/// `path` is a folder, relative to the open folder `parent`.
std::optional<unstored_folder> why_unstored(const std::string& path, int parent);

/// The path without its links, so that a run reads one folder even if a link is changed meanwhile. A path that cannot
/// be resolved stays as it is, and the walk reports why.
std::string resolved_source(const std::string& source);

struct walker_options {
  /// Returns true for an entry that the walk leaves out. It gets the path below the source, and whether it is a folder.
  std::function<bool(const std::string& inside, bool is_folder)> leaves_out{};
  /// Orders the names of a folder by this text, in place of their bytes.
  std::string (*sort_key)(std::string_view name) = nullptr;
  /// The open source. With it, each folder stays open and the next is opened from there, so that a link which replaces
  /// a folder cannot lead out of the source.
  std::shared_ptr<const file_descriptor> top{};
};

class folder_walker {
public:
  enum class kind : std::uint8_t { unknown, file, folder, link, special };

  /// Begins at the source itself.
  explicit folder_walker(std::string source, walker_options options = {});

  /// Lists the folder at which it is, and stands before its first name. Returns 0 or the `errno`.
  int enter();
  /// Goes to the next name. After the last one it leaves the folder, is at that again, and returns false.
  bool next();
  /// Whether the folder that it is in has a further name, and whether it has this one.
  bool has_next() const { return way_.back().next < way_.back().names->starts.size(); }
  bool has_name(std::string_view name) const;

  /// The number of folders that it is in, and of the names that it has passed.
  std::size_t depth() const { return way_.size(); }
  std::uint64_t position() const { return position_; }

  /// As the folder has listed the entry. If the file system lists no types, this reads the entry's status.
  kind type() const;
  /// Begins with the source.
  const std::string& path() const { return path_; }
  std::string_view inside(std::string_view path) const { return path.substr(std::min(path.size(), source_size_ + 1)); }
  std::string_view inside() const { return inside(path_); }
  /// The last name of `path`, and the path of the folder that has it.
  const char* name() const { return path_.c_str() + way_.back().path_size + 1; }
  std::string folder() const { return path_.substr(0, way_.back().path_size); }
  /// The entry for a system call such as `openat`.
  int base() const;
  const char* relative_path() const;

  std::optional<unstored_folder> why_unstored() const { return weir::why_unstored(relative_path(), base()); }

private:
  struct listing {
    std::string text;                ///< for each entry its kind, its name and a NUL
    std::vector<std::size_t> starts; ///< of the names, in their order
    file_descriptor folder;          ///< only with `top`

    std::string_view name_at(std::size_t start) const { return text.c_str() + start; }
  };
  struct level {
    std::shared_ptr<const listing> names;
    std::size_t next = 0, path_size = 0;
  };

  void sort(listing& names) const;

  walker_options options_;
  std::string path_;
  bool is_absolute_; ///< tells the root from an empty source, which names nothing
  std::size_t source_size_;
  std::vector<level> way_;
  kind type_ = kind::folder;
  std::uint64_t position_ = 0;
};

} // namespace weir
