#pragma once
// The service that copies the block index of every piece from the other members, so that this member can read offloaded
// blocks from providers. The key of its work is the piece.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id index_copier{"index_copier"};
} // namespace weir::service_ids

namespace weir::cluster {

std::shared_ptr<service> make_index_copier();

} // namespace weir::cluster
