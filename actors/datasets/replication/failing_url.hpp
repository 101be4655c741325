#pragma once
// What the replicator tells the replication queue, whose other requests are in queue/requests.hpp.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/caf.hpp"

#include <string>

namespace weir {

namespace service_ids {
inline constexpr service_id replication_queue{"replication_queue", actor_placement::leader_only};
} // namespace service_ids

/// Providers have failed to download from this pieces listener.
struct avoid_failing_url {
  static constexpr auto service = service_ids::replication_queue;
  using response = nothing;
  std::string url;
};

} // namespace weir
