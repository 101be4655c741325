#pragma once
// Finds the previous versions of the large files in a bucket, and reads their inner nodes, from a provider if
// necessary. Only the leaves of that version may be reused, so no file depends on the bytes of another owner. It
// belongs to the piece builder, whose thread may block.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/store/pieces/block_reuse.hpp"
#include "actors/support/domain.hpp"

namespace weir {

class previous_version_loader {
public:
  /// The most leaves of all previous versions in one packing. The files beyond them are packed whole.
  static constexpr std::size_t max_leaves = 4 << 20;

  /// `fetcher` is null on a node without a network.
  previous_version_loader(caf::scheduled_actor* self, const domain& d, std::shared_ptr<piece_shelf> shelf,
                          const fetcher_actor& fetcher);

  /// It is empty without data reduction. A previous version that cannot be read is logged and left out, unless the
  /// node is offline: errc::unreachable.
  task<previous_versions> load(std::vector<content_id> ids);

private:
  struct search;

  task<previous_version> load_version(search& from, content c);
  task<nothing> load_offsets(cid piece_id);
  task<std::vector<cid>> read_leaves(search& from, cid root);
  task<bytes> read_node(search& from, cid id);

  caf::scheduled_actor* self_;
  domain domain_;
  std::shared_ptr<piece_shelf> shelf_;
  bool can_fetch_;
  provider_traffic traffic_;
  block_offsets_loader offsets_;
};

} // namespace weir
