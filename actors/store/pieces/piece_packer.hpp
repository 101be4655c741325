#pragma once
// Writes the pieces of one order, for the piece builder and for repacking.
#include "actors/model/pieces/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pieces/rehashed_blocks.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/pieces/block_reuse.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/pieces.hpp"
#include "storage/pieces/piece_file.hpp"

namespace weir {

/// What contents take with them when they move one part.
struct moved_parts {
  std::vector<planned_block> blocks; ///< each once. Every content gets a part in each piece that has some.
  reused_parts kept;                 ///< the other parts of each content
  std::map<content_id, cid> roots;   ///< for the new parts that are, or reuse, a whole content
};

/// Long, synchronous. Errors name the content (value): errc::not_found or
/// errc::corrupt for a block that is missing or damaged; errc::disk_full,
/// errc::cancelled when the node stops.
class piece_packer {
public:
  /// Without `previous`, every content is packed whole.
  piece_packer(piece_shelf& shelf, block_index& index, const domain& d, const previous_versions* previous = nullptr)
      : shelf_{shelf}, blocks_{shelf.blocks()}, index_{index}, domain_{d}, previous_{previous} {}

  /// The pieces are encrypted if the contents need it; errc::internal if only some of them do.
  /// Those of `order.ids` share the encryption and the providers of the first of `order.contents`.
  result<built_pieces> pack(const build_pieces& order, const piece_options& options);
  /// Packs these blocks instead of the DAGs of `order.contents`, which need encryption. Contents whose names do not fit
  /// beside the first one's get no placement.
  result<built_pieces> pack_parts(const build_pieces& order, const moved_parts& moved, const piece_options& options);
  /// errc::cancelled once the node is stopping.
  status go_on() const;

private:
  struct job;

  result<built_pieces> pack_once(const build_pieces& order, const piece_options& options);
  result<content_blocks> list(const content& c);
  result<std::vector<content_blocks>> list_all(job& work);
  result<std::vector<content_blocks>> list_moved(job& work) const;
  result<reused_parts> omit_reused(std::vector<content_blocks>& contents, const job& work) const;
  status pack_piece(planned_piece plan, job& work);
  status pack_encrypted(planned_piece plan, job& work);
  result<piece> make_piece(const planned_piece& plan, const written_piece& written, const job& work) const;
  status write_segment(const planned_segment& s, const std::function<status(bytes_view)>& sink);
  /// Names the content that cannot be packed for this.
  error blame(const job& work, const error& e);

  piece_shelf& shelf_;
  rehashed_blocks blocks_;
  cid unusable_; ///< the block that `write_segment` could not read
  block_index& index_;
  const domain& domain_;
  const previous_versions* previous_;
  const moved_parts* moved_ = nullptr; ///< during `pack_parts`
};

} // namespace weir
