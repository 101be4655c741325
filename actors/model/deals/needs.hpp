#pragma once
// What deals need the bytes of a piece for, here: whoever drops its file and
// whoever brings it back go by the same rules. Pure functions of a reader.
#include "actors/model/deals/deal_records.hpp"

namespace weir {

/// Its provider may still have to download the piece.
bool awaits_bytes(const deal& d);

/// New deals of the piece are wanted now: for what is promised to all its
/// contents, or to one that has terms of its own.
result<bool> wants_deals(const records::reader& state, const piece& p, const deal_policy& policy, epoch now);

/// The copies that the deal's piece requires, or its content if that has terms of its own.
result<std::uint32_t> copies_needed(const records::reader& state, const deal& d);

/// What promised the deal still needs it, or one in its place, beside those that providers have taken.
result<bool> is_wanted(const records::reader& state, const deal& d, const deal_policy& policy, epoch now);

/// No deal of the piece can bring its bytes back, or still become one that does.
result<bool> is_with_nobody(const records::reader& state, const cid& piece);

} // namespace weir
