#pragma once
// Predicts the next blocks of a read from the order of the earlier ones. Plain data.
//
// It reads ahead among the links of a block once two of them have been read, in a window that doubles with each read.
// So a path through a folder, or a short range of a file, fetches little that it does not need.
#include "messages/types/cid.hpp"

#include <vector>

namespace weir {

class read_ahead {
public:
  /// The window is about `window_bytes`, estimated from the largest block so far, and at most `max_window` blocks.
  static constexpr std::size_t max_window = 256, window_bytes = 16 << 20;
  /// Links that are remembered. Those closest to the root go first.
  static constexpr std::size_t max_links = 1 << 16;

  /// Notes that a block has been read, and returns the blocks to request now. Each link is returned once.
  std::vector<cid> on_read(const cid& id, std::size_t size, std::vector<cid> links);

private:
  struct level {
    std::vector<cid> links;
    std::size_t next = 0, requested = 0; ///< the links before these have been read, and returned
    std::size_t window = 0;
  };

  /// Moves to the block, and returns the window that its own links start with.
  std::size_t move_to(const cid& id);
  void drop_levels(std::size_t first, std::size_t end);

  std::vector<level> levels_; ///< the path from the root
  std::size_t link_count_ = 0, largest_block_ = 1;
};

} // namespace weir
