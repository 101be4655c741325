#pragma once
// The ranges that a retrieval check fetches, and how their bytes are verified.
// Needs no local copy of the data.
#include "actors/support/domain.hpp"

#include <vector>

namespace weir {

/// Without `block` and the flags, the range consists of whole frames of a CAR.
struct probe {
  std::uint64_t offset = 0; ///< in the unpadded piece
  std::uint32_t length = 0;
  cid block;              ///< the block in the range, or the root of the CAR that begins there
  bool car_head = false;  ///< the range is the beginning of a CAR
  bool encrypted = false; ///< the range is of a plain CAR, and the decrypting fetcher has verified what it returns
};

/// Up to `count` random blocks of the piece. A piece without a block index (one that was imported and never
/// fetched) is probed at the beginning of a CAR instead. An encrypted piece is probed at random chunks.
result<std::vector<probe>> choose_probes(const domain& d, const cid& piece, std::size_t count);

bool verify_probe(const probe& p, bytes_view data);

} // namespace weir
