#pragma once
// When a bucket is ready, and what a new one looks like, as
// pure functions. Sizes in bytes of blocks, times in chain epochs.
#include "messages/actors/buckets.hpp"
#include "messages/types/records.hpp"

namespace weir {

/// The count of a bucket that was given none. It closes only a bucket that is at least half full.
inline constexpr std::uint64_t default_bucket_count = 16'384;
/// Closes a bucket whatever its size. It bounds the memory of packing.
inline constexpr std::uint64_t max_bucket_count = 131'072;

struct bucket_policy {
  /// A global or dedicated bucket over this is ready. Leaves a 32 GiB piece well filled.
  std::uint64_t threshold = 16ull << 30;
  /// The default of a bucket's count, and the most that can be asked for.
  std::uint64_t max_count = 16'384;
  epoch_delta max_age = bucket_max_age;
  epoch_delta collect_after = weir::collect_after;
  /// After a failed packing a content waits so long for the next bucket.
  epoch_delta requeue_after = epochs_per_day;
};

/// The node opens buckets under this prefix for contents whose kind of storage is not the node's.
inline constexpr std::string_view node_bucket_prefix = "storage/";
/// False for a bucket with other settings than the node's, which a user created before the prefix was reserved.
bool is_node_bucket(const bucket& b);
/// The first name that the node tries for this kind.
std::string node_bucket_name(storage_choice kind);

/// An open bucket: the global one when `spec.name` is empty.
bucket new_bucket(const create_bucket& spec, const bucket_policy& policy, bucket_id id, epoch now, unix_ms time);
/// What takes the place of one that no longer takes contents.
create_bucket successor_of(const bucket& b);

/// The content is in the bucket from now on. The age counts from the first
/// one; a schedule comes at multiples of `every` after the creation.
void fill(bucket& b, const content& c, const bucket_policy& policy, epoch now);
void fill(bucket& b, std::uint64_t count, std::uint64_t size, const bucket_policy& policy, epoch now);
/// The content left it.
void drain(bucket& b, const content& c);

/// The first condition that holds; `open` when none does. An empty bucket is never ready by time.
bucket_ready why_ready(const bucket& b, epoch now);
/// Marks it; it takes no more contents.
void make_ready(bucket& b, bucket_ready why, epoch now);

} // namespace weir
