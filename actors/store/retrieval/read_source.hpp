#pragma once
// Where one open read takes its blocks from: a small cache of fetched blocks,
// the loose store, piece files. What is in none of them is remembered as
// missing, so that the retriever can fetch it and try again.
#include "actors/store/holdings/pieces/copy_reader.hpp"
#include "messages/actors/content.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/export/dag_expectation.hpp"
#include "storage/support/lru_cache.hpp"
#include "storage/unixfs/folder_cache.hpp"

namespace weir {

class download_plan;

/// Blocks by their multihash, the longest unused forgotten first.
class block_cache {
public:
  explicit block_cache(std::size_t limit) : blocks_{limit} {}
  void put(const cid& id, bytes block);
  bool get(const cid& id, bytes& out);

private:
  lru_cache<std::string, bytes> blocks_;
};

class read_source : public unixfs::folder_caching_source, public dag_expectation {
public:
  /// `folders` is shared by all reads, so a read that names its source does not use it.
  read_source(block_cache& cache, unixfs::folder_cache& folders, copy_reader& copies, read_from from,
              download_plan* plan = nullptr)
      : folder_caching_source{from == read_from::local_or_provider ? &folders : nullptr}, cache_{cache},
        copies_{copies}, from_{from}, plan_{plan} {}

  /// The block that the last read lacked; empty when it lacked none.
  const cid& missing() const { return missing_; }
  /// It was here, but damaged.
  bool damaged() const { return damaged_; }
  void expect(std::span<const cid> ids) override;
  void reset() {
    missing_ = {};
    damaged_ = false;
    wants_lease_ = true;
  }

  /// Keeps the DAGs that contain the block from being deleted. The first lease lasts as long as this object, and a
  /// later one until the next. The first block that is read after each `reset` is leased too.
  void lease(const cid& block);
  /// The block of the first lease, which is normally the root of the read.
  const cid& first_block() const { return first_block_; }
  /// Null if the read may not use providers.
  download_plan* plan() const { return plan_; }
  /// The root that a reader of many contents is reading now. A piece without an index is found through it.
  const cid& current_root() const { return current_root_; }
  void set_current_root(const cid& root) { current_root_ = root; }
  void expect_dag(const cid& root) override;

private:
  status read(const cid& id, bytes& out) override;
  status find(const cid& id, bytes& out);

  block_cache& cache_;
  copy_reader& copies_;
  read_from from_;
  download_plan* plan_;
  cid expected_dag_, current_root_, last_node_id_;
  bytes last_node_;
  cid missing_;
  bool damaged_ = false;
  bool wants_lease_ = true;
  cid first_block_;
  std::shared_ptr<const void> first_lease_, latest_lease_;
};

/// Returns a step for `run_read_step` that reads nothing, and leases the root for as long as the session lives.
std::function<status(block_source&)> lease_step(const cid& root);

} // namespace weir
