#pragma once
// Makes all blocks of a content or a pin local again: by range if it references them, and otherwise with its pieces.
#include "actors/store/local_store/block_repairer.hpp"

namespace weir::local_store {

class content_restorer {
public:
  content_restorer(const store_parts& parts, block_repairer& blocks, piece_restorer& pieces)
      : parts_{parts}, blocks_{blocks}, pieces_{pieces} {}

  /// Emits content.restored if the content was not local.
  task<content> restore(restore_content wanted);

private:
  /// The claims keep the files until a record needs them.
  using claimed_pieces = std::map<cid, std::shared_ptr<const void>>;

  task<content> restore_found(content c);
  bool is_intact_here(const content& c, const std::vector<placement>& places) const;
  task<nothing> claim_and_restore(cid piece_id, claimed_pieces& claimed);
  task<nothing> restore_from_former_piece(const content& c, std::vector<placement> former, const error& first_failure);
  task<content> record_as_local(content_id id, const claimed_pieces& claimed);

  const store_parts& parts_;
  block_repairer& blocks_;
  piece_restorer& pieces_;
};

} // namespace weir::local_store
