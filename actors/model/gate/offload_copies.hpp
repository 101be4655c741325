#pragma once
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

#include <span>

namespace weir {

/// How many confirmed copies must stay when the node deletes its own. `members` are the contents that `c` stands for.
/// One vault is enough only for the files of backups, which have their sources.
result<std::uint32_t> copies_before_offload(const records::reader& state, const content& c,
                                            std::span<const content_id> members);

} // namespace weir
