#pragma once
// Repairs the local file of a compressed piece in place. A block cannot be written into it, because compressing again
// would give other bytes, so the damaged frames come from the providers as they are stored.
#include "actors/store/local_store/store_parts.hpp"
#include "actors/store/piece_reader/provider_traffic.hpp"

namespace weir::local_store {

/// Overwrites the damaged ranges with bytes that match the piece's root, so a failure or a crash leaves the file no
/// worse. The caller holds a claim, and verifies the whole file afterwards. errc::too_large if more than 16 MiB are
/// damaged, errc::corrupt if the damage cannot be located, and the errors of `piece_reader::read`.
task<nothing> repair_frames(const store_parts& parts, provider_traffic& traffic, piece p);

} // namespace weir::local_store
