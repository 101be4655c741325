#pragma once
// Blocks that an owner put on the node without a content or a pin, as `ipfs block put` does. The ledger holds them
// until the next garbage collection, under one holder for the owner's public blocks and one for the private ones.
//
// An unpinned block may link to anything. Holding it therefore gives no right to the blocks below it.
// All functions may be called from any thread.
#include "actors/store/holdings/ledger.hpp"

namespace weir {

content_id unpinned_holder(const owner_id& owner, bool is_public);
/// Empty if `holder` is a content or a pin.
owner_id owner_of_unpinned(const content_id& holder);

/// Whether the owner has put this block, as public or private.
result<bool> has_unpinned(const records::record_store& records, const owner_id& owner, const cid& block);
/// Whether `owner` has put this block as public. An empty owner stands for any.
result<bool> is_public_unpinned(const records::record_store& records, const cid& block, const owner_id& owner = {});

/// Whether an `unpinned_sink` of this holder exists. Garbage collection skips the holder then, so that an import can
/// still pin what it wrote.
bool import_in_progress(const content_id& holder);

/// Writes the blocks of one import. For one thread at a time.
class unpinned_sink : public block_sink {
public:
  /// Each block is checked against the owner's quota and `max_bytes` before it is written (unpinned_usage.hpp).
  /// errc::overloaded if too many imports are open.
  static result<std::unique_ptr<unpinned_sink>> open(const std::shared_ptr<block_ledger>& ledger,
                                                     const std::shared_ptr<records::record_store>& records,
                                                     const content_id& holder, std::uint64_t max_bytes);
  unpinned_sink(const unpinned_sink&) = delete;
  unpinned_sink& operator=(const unpinned_sink&) = delete;
  ~unpinned_sink() override;

  /// Makes the blocks durable and readable.
  status commit() { return sink_.commit(); }

private:
  unpinned_sink(const std::shared_ptr<block_ledger>& ledger, const content_id& holder)
      : ledger_{ledger}, holder_{holder}, sink_{*ledger, holder} {}
  status write(const cid& id, bytes_view block) override;

  std::shared_ptr<block_ledger> ledger_;
  std::shared_ptr<records::record_store> records_;
  content_id holder_;
  held_sink sink_;
  std::uint64_t max_bytes_ = 0;
};

} // namespace weir
