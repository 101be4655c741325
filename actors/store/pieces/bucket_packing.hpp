#pragma once
// Packs the contents of a bucket. Contents with different provider lists go into different pieces, and so do encrypted
// and plain ones. Pieces of the same bucket name that wait for approval are packed again with the new contents, so that
// small uploads fill one piece.
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/store/pieces/piece_packer.hpp"

namespace weir {

struct packing_context {
  const records::reader& state;
  piece_shelf& shelf;
  piece_packer& packer;
  const piece_sizer& sizer;
  epoch now;
};

/// The result also has placements for the contents of the waiting pieces that were joined.
result<built_pieces> pack_bucket(const packing_context& context, build_pieces order);

/// Contents that may share a piece, and what their providers are selected by.
struct packing_group {
  std::vector<content> contents; ///< never empty in a packing, so that the first stands for the group
  std::vector<content_id> ids;   ///< further contents
  deal_terms terms;
  std::uint32_t copies = 0; ///< the most that one of them needs
};

class packing_groups {
public:
  /// The group that the content belongs in, with its terms and copies updated. The caller adds the content.
  packing_group& group_of(const content& c);
  /// Encrypted groups come first: without a seed they fail before anything is written.
  std::vector<packing_group> take();

private:
  std::map<std::pair<bool, provider_filter>, packing_group> by_filter_;
};

std::vector<packing_group> group_by_providers(std::vector<content> contents);

/// The pieces that wait for approval and that contents of this bucket can join, if they are in one group with `like`.
result<std::vector<piece>> joinable_pieces(const records::reader& state, const bucket& b, const content& like);

} // namespace weir
