#pragma once
// Resolves a path through UnixFS folders, HAMT shards and IPLD links, and records the blocks that prove the result.
#include "storage/ipld/block_io.hpp"

#include <string>
#include <vector>

namespace weir {

class path_resolver {
public:
  /// `path` is "a/b/c" below `root`. Empty names are skipped.
  path_resolver(const cid& root, std::string path) : path_{std::move(path)}, roots_{root} {}

  /// Does not read the target's own block. After an error of `source` it can be called again, and continues.
  /// Errors: errc::not_found for a missing name, errc::invalid_path if the path leads through a file,
  /// errc::unsupported if it ends inside a block, errc::too_large after 256 links.
  status run(block_source& source);

  const cid& target() const { return roots_.back(); }
  /// The root, and the CID of every link that the path followed, ending with the target. HAMT shards are left out.
  const std::vector<cid>& roots() const { return roots_; }
  /// Every block that was read, in order, including HAMT shards.
  const std::vector<cid>& blocks() const { return blocks_; }

private:
  std::string path_;
  std::size_t resolved_ = 0; ///< bytes of `path_`
  std::vector<cid> roots_, blocks_;
};

} // namespace weir
