#pragma once
// Turns a range of an encrypted piece's plain CAR into requests to one provider, and its answers into verified bytes.
#include "actors/store/piece_reader/provider_traffic.hpp"
#include "storage/encrypted/piece_reader.hpp"

namespace weir {

/// The part of the outer CAR to request for a plain range. It includes the last group's node, and the front if that is
/// needed, where they are so near that the bytes between cost less than another request.
encrypted::extent outer_span(const encrypted::outer_layout& layout, const fetch_range& plain, bool needs_front,
                             bool needs_node);

/// Requests another extent of the same piece from the same provider.
task<chunk> fetch_extent(const range_fetch& fetch, fetch_range request, encrypted::extent range);

/// Verifies and decrypts what was fetched, on any thread. errc::corrupt.
using range_decryption = std::function<result<chunk>()>;

/// `with_front` is the range's `outer_span`, if the caller has fetched it together with the front.
task<range_decryption> fetch_encrypted(range_fetch fetch, encrypted::piece_reader opened, fetch_range plain,
                                       chunk with_front = {});

} // namespace weir
