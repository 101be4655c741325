#pragma once
// What stays in a piece when contents leave it.
#include "storage/records/reader.hpp"

#include <set>

namespace weir {

struct remaining_contents {
  std::vector<content> samples; ///< one for each set
  std::uint32_t count = 0;
};

/// Leaves out the contents that have only their old place in the piece.
result<remaining_contents> remaining_in(const records::reader& state, const cid& piece,
                                        const std::set<content_id>& leaving);

} // namespace weir
