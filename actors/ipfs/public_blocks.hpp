#pragma once
// Answers whether a block lies below a public root. Any thread may ask, and an answer takes a few microseconds.
//
// Local tables list the blocks of each public root. A row counts only while the shared records say that its root is
// public, so a withdrawal takes effect with its commit. Rows are keyed by codec as well as by hash: the bytes of a
// public file may be a node that links to private blocks. An error answers "not public".
#include "storage/records/store.hpp"

#include <mutex>
#include <unordered_map>

namespace weir {

class public_blocks {
public:
  explicit public_blocks(std::shared_ptr<records::record_store> records) : records_{std::move(records)} {}

  /// Whether anyone may have the bytes of this block.
  bool contains(const cid& block) const;
  /// Whether anyone may have this block and everything that it links to.
  bool contains_dag(const cid& block) const;

private:
  enum class extent : std::uint8_t { none, block, dag };
  extent extent_of_root(const cid& root) const;
  bool is_indexed(const std::string& prefix) const;

  std::shared_ptr<records::record_store> records_;
  mutable std::mutex mutex_;
  mutable revision cached_at_;
  mutable std::unordered_map<cid, extent> cached_;
};

/// The writing side of those tables, for one thread. Roots are CIDs of version 1.
class public_index {
public:
  explicit public_index(records::record_store& records) : records_{records} {}

  status add(const cid& root, const std::vector<cid>& blocks);
  /// Notes that all blocks of the root have been added.
  status finish(const cid& root);
  result<bool> is_finished(const cid& root) const;
  /// Deletes up to `limit` rows of the root after `cursor`, which starts empty. Returns true when none are left.
  result<bool> remove(const cid& root, std::size_t limit, std::string& cursor);
  /// The roots that have rows.
  result<std::vector<cid>> roots() const;

private:
  records::record_store& records_;
};

inline cid as_version_1(const cid& id) {
  return id.version() == 1 ? id : cid::v1(id.codec(), id.multihash());
}

} // namespace weir
