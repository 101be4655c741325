#pragma once
// Finds the pieces that have each block of a packed content. It needs no room on the disk: it reads only the inner
// nodes, from providers if they are not here, and looks the blocks up in the block index. It belongs to one service.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

class part_locator {
public:
  /// Gets a block and its places in the content's pieces. It runs in the pool, so it must capture by value.
  using block_visitor = std::function<status(const cid&, const std::vector<block_place>&)>;

  /// `fetcher` is null on a node without a network.
  part_locator(service& owner, std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher);

  /// Visits each block that is not inside its CID at least once. errc::unsupported if so much of the content is in
  /// inner nodes that reading them from providers would be a download.
  task<nothing> walk(content c, std::vector<placement> parts, block_visitor visit);

private:
  static constexpr std::size_t max_inner_nodes = 1 << 20;

  task<nothing> load_offsets(std::vector<placement> parts);
  task<bytes> read_node(cid id, std::uint64_t& allowance);

  service& owner_;
  std::shared_ptr<piece_shelf> shelf_;
  bool can_fetch_;
  provider_traffic traffic_;
  block_offsets_loader offsets_;
};

} // namespace weir
