#pragma once
// Has the node offload safe data before a download is written to the node's own disk. Thread-safe.
#include "node/cli/client.hpp"

#include <filesystem>
#include <mutex>

namespace weir::cli {

class output_room {
public:
  /// Without this call the node is never asked.
  void enable() { is_enabled_ = true; }
  /// Returns when a file of this size fits, or the node can free no more. The write then reports a full disk.
  void begin_file(client& node, const std::filesystem::path& file, std::uint64_t size);
  void end_file(std::uint64_t size);

private:
  /// Returns the bytes that can be written without asking again.
  std::uint64_t make_room(client& node, const std::filesystem::path& folder);

  std::mutex mutex_;
  bool is_enabled_ = false;
  std::uint64_t open_ = 0;  ///< the size of the files that are being written
  std::uint64_t spare_ = 0; ///< the known room for further files
};

} // namespace weir::cli
