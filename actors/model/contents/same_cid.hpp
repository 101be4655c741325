#pragma once
// Finds the contents that have one CID. There can be very many, as with empty files, so they are never listed at once.
#include "storage/records/reader.hpp"

namespace weir {

/// Visits the contents with exactly this CID, including removed ones, until `visit` returns false or an error.
status each_with_cid(const records::reader& state, const cid& root,
                     const std::function<result<bool>(const records::stored<content>&)>& visit);

} // namespace weir
