#pragma once
// Finds the leaves of a bucket's large files that earlier pieces have. The block index says which pieces have a leaf,
// so names and the order of a run do not matter. A leaf counts only if the inner nodes of one of the owner's files in
// that piece name it, so no file depends on the bytes of another owner. They are read from a provider if necessary.
// It belongs to the piece builder, whose thread may block.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/member_copies/dag_copy.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/store/pieces/block_reuse.hpp"
#include "actors/store/pieces/earlier_files.hpp"
#include "actors/support/domain.hpp"

namespace weir {

class previous_version_loader {
public:
  /// The most leaves of all new and earlier files in one packing. The files beyond them are packed whole.
  static constexpr std::size_t max_leaves = 8 << 20;

  /// `fetcher` is null on a node without a network.
  previous_version_loader(caf::scheduled_actor* self, const domain& d, std::shared_ptr<piece_shelf> shelf,
                          const fetcher_actor& fetcher);

  /// It is empty without data reduction. An earlier file that cannot be read is logged and left out, and so is a piece
  /// that fails its check. errc::unreachable if the node is offline instead. `from_members` outlives the task.
  task<previous_versions> load(std::vector<content_id> ids, cluster::temporary_blocks& from_members);

private:
  struct search;
  struct new_file;

  task<nothing> locate(search& from, new_file& file);
  task<previous_version> choose_parts(search& from, const new_file& file);
  task<nothing> take_shared_leaves(search& from, std::vector<earlier_files::file_part> files, std::vector<cid>& wanted,
                                   earlier_part& taken);
  task<nothing> drop_failing_pieces(const search& from, previous_versions& found);
  task<nothing> load_offsets(search& from, content_id file);
  task<nothing> load_leaves(search& from, cid root);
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
