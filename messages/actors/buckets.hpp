#pragma once
// The settings of a new bucket, and which one to close. The requests are in actors/buckets/requests.hpp.
#include "messages/actors/clock.hpp"
#include "messages/types/records.hpp"

namespace weir {

struct create_bucket {
  owner_id owner;
  std::string name;            ///< of a dedicated bucket; unique for its owner while one is open
  std::uint64_t threshold = 0; ///< bytes; 0: the node's default
  std::uint64_t max_count = 0;
  epoch_delta every = 0; ///< schedule, epochs
  provider_filter providers{};
  bool allow_padding = false;
  encryption_choice encryption = encryption_choice::inherit;
};
struct close_bucket {
  owner_id owner;
  bucket_id id; ///< or, when empty, the open one of this name
  std::string name;
  bool allow_padding = false; ///< for this bucket, not for its successors
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_buckets, WEIR_TYPE_IDS(7))
WEIR_MESSAGE(weir_buckets, (weir::create_bucket))
WEIR_MESSAGE(weir_buckets, (weir::close_bucket))
WEIR_MESSAGE(weir_buckets, (weir::bucket))
CAF_END_TYPE_ID_BLOCK(weir_buckets)
