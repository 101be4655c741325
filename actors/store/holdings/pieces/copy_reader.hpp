#pragma once
// Reads verified blocks from the copies on this node. It changes nothing on the disk, and blocks.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir {

/// Tries the block store, and then every piece file that has the block. Each unusable copy is reported, and so is a
/// referenced block that has no copy. The error is errc::corrupt if a copy was damaged. For one thread at a time.
class copy_reader : public block_source {
public:
  using reporter = std::function<void(const cid& block)>;

  copy_reader(std::shared_ptr<records::record_store> records, block_store& store, std::filesystem::path pieces,
              reporter report)
      : records_{std::move(records)}, store_{store}, pieces_{std::move(pieces)}, report_{std::move(report)} {}

  block_store& store() const { return store_; }

private:
  status read(const cid& id, bytes& out) override;

  std::shared_ptr<records::record_store> records_;
  block_store& store_;
  std::filesystem::path pieces_;
  reporter report_;
};

} // namespace weir
