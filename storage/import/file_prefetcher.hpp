#pragma once
// Fetches the next files of an import into the page cache, many at a time
// (internal to storage/import): one after the other, each would cost the whole
// latency of the disk or the network. Nothing depends on what it does, and it
// does nothing, not even start its threads, until a file was not in memory.
// Files that are read with direct I/O are left alone.
#include "storage/import/folder_walker.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

namespace weir {

class file_prefetcher {
public:
  /// How far it is ahead of the import at most: names, and bytes (beside one file for each thread).
  static constexpr std::uint64_t most_names = 1024, most_bytes = 64 << 20;

  /// `not_this` is the device and inode of a folder that the import passes over.
  explicit file_prefetcher(std::optional<std::pair<dev_t, ino_t>> not_this) : not_this_{std::move(not_this)} {}
  ~file_prefetcher();

  /// The import had to wait for the file at which `here` is.
  void missed(const folder_walker& here);
  /// The import has come so far (`folder_walker::position`).
  void reached(std::uint64_t position);

private:
  struct found {
    std::uint64_t position = 0;
    std::string path;
  };
  using lock = std::unique_lock<std::mutex>;

  bool has_work() const;
  std::optional<found> next_file();
  void work();

  const std::optional<std::pair<dev_t, ino_t>> not_this_;
  std::uint64_t reach_ = 0; ///< of the import's thread: names that the last miss asked for
  std::uint64_t told_ = 0;  ///< of the import's thread: the last position that the others know

  std::mutex mutex_; ///< of what follows
  std::condition_variable changed_;
  std::optional<folder_walker> walk_;
  std::uint64_t reached_ = 0, until_ = 0;                     ///< positions
  std::deque<std::pair<std::uint64_t, std::uint64_t>> ahead_; ///< position and size of what was fetched
  std::uint64_t ahead_bytes_ = 0;
  bool stop_ = false;
  std::vector<std::thread> threads_;
};

} // namespace weir
