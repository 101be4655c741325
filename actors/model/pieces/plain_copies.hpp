#pragma once
// The deals that hold a content's bytes without encryption. Encrypting the bytes again does not end those deals.
#include "storage/records/reader.hpp"

namespace weir {

struct plain_copies {
  std::uint64_t deals = 0;
  epoch until = no_epoch; ///< the end of the last one

  /// Adds the deals of a plain piece that have not ended or failed.
  status add_piece(const records::reader& state, const cid& piece);
};

/// Counts the plain pieces of all contents of this owner with this CID, including removed ones. Those of other owners
/// are left out, because they would show who has the same data.
result<plain_copies> plain_copies_of(const records::reader& state, const content& c);

} // namespace weir
