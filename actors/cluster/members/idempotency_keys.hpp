#pragma once
// The service that keeps idempotency keys in a cluster, where a retry may reach another member. A member claims the key
// in a shared record before it runs the request, and puts the response there before it answers. Keys belong to the
// caller's owner, and the leader deletes them after a day.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id idempotency_keys{"idempotency_keys"};
} // namespace weir::service_ids

namespace weir::cluster {

struct claim_key {
  static constexpr auto service = service_ids::idempotency_keys;
  /// The stored response, or the empty string if this member has the claim now.
  using response = std::string;
  std::string key, request_hash;
};

/// It does not require the caller's credential, which the request may have revoked.
struct settle_key {
  static constexpr auto service = service_ids::idempotency_keys;
  using response = nothing;
  std::string key, request_hash;
  std::string answer; ///< empty: the member gives its claim up
};

bool has_claim(const cluster_context& cluster, const records::reader& state, const owner_id& owner,
               const std::string& key);

std::shared_ptr<service> make_idempotency_key_service();

} // namespace weir::cluster
