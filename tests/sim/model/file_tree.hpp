#pragma once
// The plain model of what the user stores: paths, and the numbers from which their bytes are generated.
#include "tests/sim/system/dice.hpp"

#include <filesystem>
#include <map>
#include <string>

namespace weir::sim {

struct model_file {
  std::uint64_t size = 0, seed = 0;
  std::uint64_t page_seed = 0; ///< unless it is 0, one page is generated from it instead

  std::string bytes() const;
  bool operator==(const model_file&) const = default;
};

using file_tree = std::map<std::string, model_file>;

std::uint64_t size_of(const file_tree& files);
/// Dates the file with the present time.
void write_model_file(const std::filesystem::path& path, const model_file& file);
/// The first path in which the folder differs from the model; empty if they are equal.
std::string first_difference(const std::filesystem::path& folder, const file_tree& files);

/// The folder that is backed up.
class source_folder {
public:
  source_folder(std::filesystem::path top, dice choices);

  const std::filesystem::path& top() const { return top_; }
  const file_tree& files() const { return files_; }
  /// A day's work: files are added, edited, copied, renamed and deleted. On some days nothing changes.
  void change();
  void add_large_files(int count, std::uint64_t size);
  /// The files of a download, each of which must be a version that this folder has had.
  file_tree identify(const std::filesystem::path& folder) const;
  /// The folder has been restored from a backup, and has these files.
  void adopt(file_tree restored) { files_ = std::move(restored); }

private:
  std::string new_path();
  model_file new_file();
  void put(const std::string& path, const model_file& file);
  void remove(const std::string& path);

  std::filesystem::path top_;
  dice dice_;
  file_tree files_;
  std::multimap<std::string, model_file> history_;
  std::uint64_t paths_made_ = 0;
};

} // namespace weir::sim
