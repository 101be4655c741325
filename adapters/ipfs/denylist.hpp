#pragma once
// The CIDs that a node refuses to serve, in a subset of the compact denylist format
// (https://specs.ipfs.tech/compact-denylist-format/). Any thread may read a finished list.
//
// The rules are CID, /ipfs/CID, /ipfs/CID/* and /ipfs/CID/PATH, and both kinds of double hashes with SHA-256. Every
// rule is kept as its double hash, in 32 bytes.
#include "storage/hash/digest.hpp"

#include <atomic>
#include <optional>
#include <thread>
#include <vector>

namespace weir::ipfs {

class denylist {
public:
  static constexpr std::size_t max_rules = 4'000'000, max_line = 8 << 10, max_header_lines = 1000;

  /// An error names the line of an invalid or unsupported rule. errc::cancelled after `stop`.
  static result<denylist> load(const std::string& file, const std::stop_token& stop = {});

  /// Pass each line, and then call `finish`. The errors are those of `load`.
  status add_line(std::string_view line, std::size_t number);
  status finish();

  /// Whether a rule names the block, or the path below it. `path` is decoded, and its empty names do not count.
  bool contains(const cid& block, std::string_view path = {}) const;
  std::size_t size() const { return by_multihash_.size() + by_cid_.size(); }

private:
  status add_rule(std::string_view rule);
  status add_double_hash(std::string_view text);

  std::vector<sha256_digest> by_multihash_, by_cid_; ///< sorted by `finish`
  bool may_be_in_header_ = true;
  std::optional<error> header_problem_; ///< of the first line that is no rule. It stands unless "---" follows.
};

/// The list in a file that the operator edits while the node runs. It is empty without a file.
class watched_denylist {
public:
  /// Reads the file. The errors are those of `denylist::load`.
  status open(const std::string& file);
  /// Starts a thread that calls `reload` when the file has been written and closed, replaced or removed. errc::io.
  status watch();
  /// Reads the file again if it has changed. After an error, which is returned once, the earlier rules stay in force.
  /// For one thread at a time.
  status reload(const std::stop_token& stop = {});

  /// As `denylist::contains`, for any thread.
  bool contains(const cid& block, std::string_view path = {}) const;

private:
  std::string file_;
  std::string read_version_; ///< of the file, at the last read
  std::atomic<std::shared_ptr<const denylist>> rules_;
  std::jthread watcher_;
};

} // namespace weir::ipfs
