#pragma once
// Copies the DAGs of contents from other members. The calls block.
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

/// Blocks that stay on this member while the object lives. After a crash, the next start releases them.
class temporary_blocks {
public:
  /// A packing borrows its blocks here, so by default they may take the room that is kept for it.
  temporary_blocks(const domain& d, block_ledger& ledger, disk_use use = disk_use::packing)
      : d_{d}, ledger_{ledger}, use_{use} {}
  temporary_blocks(const temporary_blocks&) = delete;
  temporary_blocks& operator=(const temporary_blocks&) = delete;
  ~temporary_blocks();

  /// Makes the DAG complete and durable. Only the sources are asked, and only for blocks that are not here.
  status copy(const cid& root, const std::vector<member>& sources, const std::stop_token& stop,
              const std::shared_ptr<std::atomic<std::uint64_t>>& progress = {});
  /// Makes the content readable from this member's block store. It does nothing on a node that is alone, or if no
  /// member has the content. errc::unreachable if its holders do not deliver it.
  status borrow(const content& c);
  /// The same with one transfer for many small contents.
  status borrow(std::span<const content> contents);
  /// The same for a local content with this CID; of any owner if `owner` is empty. False if there is none.
  result<bool> borrow(const cid& root, const owner_id& owner);
  /// The blocks now belong to the content.
  status give_to(const content_id& id);

private:
  status open();
  status borrow_batch(const std::vector<const content*>& batch, const std::vector<member>& sources);

  const domain& d_;
  block_ledger& ledger_;
  disk_use use_;
  content_id holder_; ///< empty until the first copy
};

} // namespace weir::cluster
