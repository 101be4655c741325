#pragma once
// The ranges that a retrieval check fetches, and how their bytes are verified.
// Needs no local copy of the data.
#include "actors/support/domain.hpp"

#include <vector>

namespace weir {

/// Up to `count` random ranges from all of the piece: chunks of an encrypted piece, blocks of an indexed one, and
/// otherwise windows of its CARs. A CAR whose end is not known, as that of an imported deal, gives only its beginning.
result<std::vector<checked_range>> choose_probes(const domain& d, const cid& piece, std::size_t count);

/// For an encrypted piece, `data` comes from the decrypting fetcher, which has verified it.
bool verify_probe(const checked_range& range, bool is_encrypted, bytes_view data);

} // namespace weir
