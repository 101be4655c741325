#pragma once
// Reads from a stored tree, with retries.
#include "node/cli/store/downloads/stored_tree.hpp"

#include <atomic>
#include <filesystem>

namespace weir {
class steady_file;
} // namespace weir

namespace weir::cli {

/// Repeats a request after an error that may pass: three times, within about five seconds. After eight requests in a
/// row have failed for good, it stops repeating until one succeeds. Any thread.
class request_retries {
public:
  /// The count starts again when `progress`, which `attempt` may advance, has changed.
  status run(const std::function<status()>& attempt, const std::uint64_t& progress = 0);

private:
  std::atomic<unsigned> exhausted_{0};
};

struct byte_range {
  std::uint64_t offset = 0, max_length = UINT64_MAX;
};

class entry_reader {
public:
  explicit entry_reader(stored_tree& tree) : tree_{tree} {}

  /// A retry continues after the bytes that the sink has. errc::corrupt if the bytes differ from the entry's size or
  /// checksum; the sink has then received them, so it must not keep them before this returns.
  /// `kept` supplies the first bytes of a whole file. They count for the checksum, and the sink gets only the rest.
  status read(client& node, const tree_entry& file, const byte_sink& sink, byte_range range = {},
              const byte_feed& kept = {});
  result<std::string> link_target(client& node, const tree_entry& link);
  /// Whether a local file has the entry's bytes. With `trust_cid`, an equal CID decides and nothing is downloaded.
  result<bool> is_same_file(client& node, const tree_entry& file, const std::filesystem::path& local, bool trust_cid);
  /// Whether a local file has the CIDs of the entry's parts. False proves nothing, because they may be unknown.
  result<bool> has_same_parts(const tree_entry& file, const std::filesystem::path& local);
  /// Whether the entry begins with the bytes of a shorter local file. It downloads that many.
  result<bool> starts_with_file(client& node, const tree_entry& file, const std::filesystem::path& local);

private:
  result<bool> compare(client& node, const tree_entry& file, steady_file& local, byte_range range);

  stored_tree& tree_;
  request_retries retries_;
};

/// Whether the path is relative, and each of its names is a valid file name other than "." and "..".
bool is_safe_path(std::string_view path);

/// The CID that an upload of the file gets by default. errc::changed if it is written to meanwhile.
result<std::string> cid_of_local_file(const std::filesystem::path& path, std::string_view chunker = {});

} // namespace weir::cli
