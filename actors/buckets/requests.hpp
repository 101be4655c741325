#pragma once
// The services of buckets, and the requests of the bucket creator.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/buckets.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id bucket_creator{"bucket_creator", actor_placement::leader_only};
inline constexpr service_id bucket_processor{"bucket_processor", actor_placement::leader_only};
inline constexpr service_id bucket_checker{"bucket_checker", actor_placement::leader_only};
inline constexpr service_id bucket_gc{"bucket_gc", actor_placement::leader_only};
} // namespace service_ids

struct create_bucket_request {
  static constexpr auto service = service_ids::bucket_creator;
  static constexpr std::chrono::seconds timeout{60};
  using response = bucket;
  create_bucket spec;
};

struct close_bucket_request {
  static constexpr auto service = service_ids::bucket_creator;
  static constexpr std::chrono::seconds timeout{60};
  using response = bucket;
  close_bucket which;
};

/// Closes a named bucket and opens no successor.
struct remove_bucket_request {
  static constexpr auto service = service_ids::bucket_creator;
  static constexpr std::chrono::seconds timeout{60};
  using response = bucket;
  bucket_id id;
};

/// Moves contents that still wait in a full bucket to its successor. They keep their age.
struct carry_overflow_request {
  static constexpr auto service = service_ids::bucket_creator;
  static constexpr std::chrono::seconds timeout{60};
  using response = nothing;
  bucket_id from;
  std::vector<content_id> contents; ///< at most `records::max_contents_per_transaction`
};

/// Is answered once the contents that were stored before it are in their buckets.
struct await_assignments {
  static constexpr auto service = service_ids::bucket_creator;
  static constexpr std::chrono::seconds timeout{60};
  using response = nothing;
};

} // namespace weir
