#pragma once
// How the overflow of a full bucket (actors/model/pieces/overflow.hpp) finds the bucket that takes it. The buckets of
// one name are ordered by their creation, so no record links them.
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

#include <optional>

namespace weir {

/// Where the overflow of a bucket goes.
struct overflow_target {
  bool exists = false; ///< otherwise the bucket is packed whole
  /// A later bucket that was closed before it was full. It goes before the open one, because the close was meant for
  /// everything that had been stored.
  std::optional<bucket_id> closed{};
};

/// Only the node's own buckets have a target, and only if they have filled by size.
result<overflow_target> find_overflow_target(const records::reader& state, const bucket& full);

/// Whether an earlier bucket is about to be packed and may send its overflow to this one.
result<bool> awaits_overflow(const records::reader& state, const bucket& b);

/// When the content entered its first bucket, which is what its age counts from.
moment first_assignment_of(const content& c);

/// Whether a content that waits in the open bucket came from a full one.
result<bool> is_overflow(const records::reader& state, const bucket& open, const content& c);

/// The open buckets in which all contents of the owner came from a full bucket. An empty owner means all owners.
result<std::vector<bucket>> buckets_with_only_overflow(const records::reader& state, const owner_id& owner);

} // namespace weir
