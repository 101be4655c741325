#pragma once
// The denylists of a node: those that were imported into its data folder, and the file that the operator edits while
// it runs. That file has the last word, and before it the imported lists from the last name to the first.
#include "adapters/ipfs/denylist.hpp"

#include <atomic>
#include <filesystem>
#include <mutex>
#include <thread>

namespace weir::ipfs {

class watched_denylist {
public:
  static constexpr std::size_t max_imported_lists = 64, max_imported_bytes = 512 << 20;

  /// Reads the file. The errors are those of `denylist::load`.
  status open(const std::string& file);
  /// Starts a thread that calls `reload` when the file has been written and closed, replaced or removed. errc::io.
  status watch();
  /// Reads the file again if it has changed. After an error, which is returned once, the earlier rules stay in force.
  /// For one thread at a time.
  status reload(const std::stop_token& stop = {});

  /// Reads the files NAME.deny of the folder, which need not exist.
  status open_imported(const std::filesystem::path& folder);
  /// Writes a part of the list `name` there. The last part puts it in force and returns it; the others return null.
  result<std::shared_ptr<const denylist>> import_part(const std::string& name, std::uint64_t offset, bytes_view data,
                                                      bool is_last);

  /// For any thread.
  bool contains(const cid& block, std::string_view path = {}) const;
  bool contains_name(std::string_view name, std::string_view path = {}) const;

private:
  using named_lists = std::map<std::string, std::shared_ptr<const denylist>, std::greater<>>;

  template <class Match>
  bool is_denied(Match match) const;

  std::string file_;
  std::string read_version_; ///< of the file, at the last read
  std::atomic<std::shared_ptr<const denylist>> rules_;
  std::filesystem::path folder_;
  std::mutex importing_;
  std::atomic<std::shared_ptr<const named_lists>> imported_{std::make_shared<const named_lists>()};
  std::jthread watcher_;
};

} // namespace weir::ipfs
