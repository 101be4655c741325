#pragma once
// Gives restored files their recorded attributes, and counts those that they do not get.
#include "node/cli/options.hpp"
#include "node/cli/store/downloads/stored_tree.hpp"
#include "storage/import/extra_attributes.hpp"

#include <filesystem>
#include <mutex>

namespace weir::cli {

inline const option all_attributes_option{
    "all-attributes", "", "also restore owners, set-id bits, ACLs, all extended attributes and read-only folders"};

/// Any thread.
class attribute_restorer {
public:
  explicit attribute_restorer(bool restores_all) : restores_all_{restores_all} {}

  /// Makes a new file or folder no more open than its source, but writable by its owner.
  static void protect(int descriptor, const tree_entry& entry);
  /// Call it after the last write, which would clear set-id bits and capabilities.
  void apply(int descriptor, const tree_entry& entry);
  /// Applies them to a file that has the right bytes already, unless it has them: that would set its change time.
  void repair(const std::filesystem::path& path, const tree_entry& file);
  /// Does not follow the link.
  void apply_to_link(const std::filesystem::path& path, const tree_entry& link);

  void note_dropped(const std::string& what, const tree_entry& entry);
  /// One line for each kind of attribute that some path did not get.
  std::vector<std::string> warnings() const;

private:
  struct target;
  struct applied;
  struct dropped_paths {
    std::uint64_t count = 0;
    std::string example;
  };

  applied apply_extra(const target& to, const tree_entry& entry);
  void note_optional(const std::string& what, const tree_entry& entry);

  const bool restores_all_;
  mutable std::mutex mutex_;
  std::map<std::string, dropped_paths> dropped_;
};

/// Empty if the entry has none, or malformed ones.
extra_attributes extra_of(const tree_entry& entry);

/// Equal for the names of one file, and empty for a file with one name.
std::string hard_link_key(const tree_entry& entry);

/// Appends to a new file, and leaves holes where whole blocks are zero.
status write_sparse(int descriptor, bytes_view data, std::uint64_t offset, const std::filesystem::path& path);

} // namespace weir::cli
