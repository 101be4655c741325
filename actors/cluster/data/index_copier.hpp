#pragma once
// The service that copies the block index of every piece from the other members, so that this member can read offloaded
// blocks from providers. The key of its work is the piece.
#include "actors/support/service/service.hpp"

namespace weir::cluster {

std::shared_ptr<service> make_index_copier();

} // namespace weir::cluster
