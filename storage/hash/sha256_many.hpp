#pragma once
// SHA-256 of many blocks at once. One stream of it uses a fraction of a
// processor: the kernels of commP hash a message in each lane of a vector, four
// to sixteen times as much in the time of one to four (docs/decisions/0024-hash-kernels.md).
#include "storage/commp/kernel.hpp"
#include "storage/hash/digest.hpp"

namespace weir {

/// Digest i is that of message i; there are as many. Messages may be of any
/// lengths: a lane that is done with one takes the next. What this processor
/// hashes faster one by one goes through `sha2_256`.
void sha2_256_many(std::span<const bytes_view> messages, std::span<sha256_digest> digests);

/// `sha2_256_many` by the lanes of one kernel, whatever is faster: for tests.
void sha2_256_by(const commp::kernel& kernel, std::span<const bytes_view> messages, std::span<sha256_digest> digests);

} // namespace weir
