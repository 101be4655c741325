#pragma once
// The parts of requests and responses that concern a collection's policy.
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/support/schema/records.hpp"

#include <set>

namespace weir::collections {

/// A number of seconds whose text must not have a bare "m".
struct retention_span {
  std::uint64_t seconds = 0;
};

} // namespace weir::collections

namespace weir::schema {
WEIR_SCHEMA_TYPE(collections::retention_span)
WEIR_SCHEMA_TYPE(arrival_rhythm)
WEIR_SCHEMA_TYPE(versioning_state)
WEIR_SCHEMA_TYPE(lock_mode)
void describe(builder& f, entry_tag& tag);
void describe(builder& f, lifecycle_rule& rule);
} // namespace weir::schema

namespace weir::collections {

inline constexpr std::size_t max_lifecycle_rules = 1000, max_policy_size = 262'144;

inline constexpr std::string_view expect_every_help =
    "How often data is expected, such as 7d. A longer silence is serious. `never` expects none, and `auto` goes by the "
    "last days.";

/// A member without a value changes nothing. The errors are errc::invalid_argument for a value, and errc::precondition
/// for a conflict between versions and object lock.
struct policy_change {
  std::optional<bool> versions; ///< false suspends them if the collection has kept any
  std::optional<std::uint32_t> keep_last, keep_hourly, keep_daily, keep_weekly, keep_monthly, keep_yearly;
  std::optional<retention_span> keep_within;
  std::optional<std::uint32_t> copies;
  std::optional<std::vector<std::string>> providers, exclude_providers;
  bool object_lock = false;              ///< turns it on, together with versions unless `versions` is false
  std::optional<lock_mode> default_lock; ///< replaces the default retention, with `lock_days` or `lock_years`
  std::uint32_t lock_days = 0, lock_years = 0;
  std::optional<std::vector<lifecycle_rule>> lifecycle;
  std::optional<std::vector<entry_tag>> tags;
  std::optional<arrival_rhythm> expect_every{};
  bool suspend = false; ///< set only by the S3 API: `versions = false` suspends them even if they were never on

  void describe(schema::builder& f);
};

/// What the rules of a collection remove, or would remove.
struct prune_outcome {
  std::uint64_t versions = 0, size = 0, expired = 0;
  unix_ms next{};
  std::uint64_t held = 0;
  std::string held_because{};
  // These tell the expiry service when to try again, and are not part of the API.
  unix_ms next_head{}; ///< by the chain's clock
  bool waits_for_copies = false;
  std::set<cid> to_check{}; ///< see `release_decision`
  void describe(schema::builder& f);
};

/// Adds the fields of a policy to a response.
void describe_policy(schema::builder& f, collection_policy& policy);

} // namespace weir::collections
