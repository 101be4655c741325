#pragma once
// Which contents of a bucket travel together. A piece has as many deals as the
// most that any content in it was promised, so one content with eight copies
// would have all others stored eight times. Pure arithmetic.
#include "actors/model/pieces/plan.hpp"

#include <map>

namespace weir {

/// Contents that are packed together, those with the most copies first. Equal numbers of copies always are; different
/// ones are where pieces of their own would not save anything worth having: a piece takes at least `min_piece` at each
/// provider, however little is in it, and each is one more deal to make and to watch.
std::vector<std::vector<content_blocks>> by_copies(std::vector<content_blocks> contents,
                                                   const std::map<content_id, std::uint32_t>& copies,
                                                   const piece_options& options);

} // namespace weir
