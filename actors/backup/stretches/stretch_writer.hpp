#pragma once
// Writes the blocks of one stretch. The stretch is a UnixFS file whose leaves are those blocks, so the inner nodes of
// the large file are raw blocks in it. Stores and indexes find a block by its hash alone. Every call blocks.
#include "actors/store/content/upload.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/ledger.hpp"

#include <set>

namespace weir::queue {

class stretch_writer {
public:
  stretch_writer(std::shared_ptr<block_ledger> ledger, content_id id);
  stretch_writer(const stretch_writer&) = delete;
  stretch_writer& operator=(const stretch_writer&) = delete;
  /// Releases the blocks, unless `keep` was called.
  ~stretch_writer();

  const content_id& id() const { return id_; }
  std::uint64_t size() const { return size_; }
  bool has(const cid& block) const { return blocks_.contains(block); }

  /// Reserves the disk for the next block and its packing. It can be repeated after a refusal.
  status reserve(std::uint64_t block_size);
  /// `block` is not empty, and is hashed with SHA2-256.
  status add(const cid& block, bytes_view data);
  /// Makes the blocks durable.
  result<uploaded> finish();
  /// Whether the blocks outlive the writer, because a record has them or may get them. The next start settles a doubt.
  void keep(bool is_kept) { is_kept_ = is_kept; }

private:
  std::shared_ptr<block_ledger> ledger_;
  content_id id_;
  status started_;
  disk_room room_;
  std::unique_ptr<held_sink> sink_;
  unixfs::file_importer importer_;
  std::set<cid> blocks_;
  std::uint64_t size_ = 0;
  bool is_kept_ = false;
};

} // namespace weir::queue
