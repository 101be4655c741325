#pragma once
// The bytes of a removed content may be the last readable copy of another content with the same CID. The repair rule
// takes them only once that content's providers have failed for a week, so they must stay until then.
#include "storage/records/reader.hpp"

#include <span>

namespace weir {

/// Why the bytes of these removed contents must stay, or nothing if they may go.
result<std::string> find_need_of_twins(const records::reader& state, std::span<const content_id> removed);
/// The same for the removed contents of a piece.
result<std::string> find_need_of_twins(const records::reader& state, const cid& piece_id);

} // namespace weir
