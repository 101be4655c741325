#pragma once
// How long a warm bucket waits for more contents, so that they share the fee of one piece.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/actors/buckets.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// The node's `warm-wait` while the fee of a piece exceeds a year of rent for `size` bytes. Otherwise, and while the
/// prices are unknown, it is five minutes.
result<epoch_delta> warm_wait_for(const records::reader& state, const archive_context* archive, std::uint64_t size);

/// The open warm buckets without a schedule in which contents of `owner` wait. An empty owner stands for all.
result<std::vector<bucket>> waiting_warm_buckets(const records::reader& state, const owner_id& owner);

} // namespace weir
