#pragma once
// Estuary's shuttles are the members of the cluster that have the core role.
#include "node/operations/core/context.hpp"

namespace weir::api::estuary {

struct shuttle {
  std::string handle, hostname, peer_id;
  std::vector<std::string> addresses;
  bool online = true;
  unix_ms last_seen;
  std::uint64_t used_bytes = 0, free_bytes = 0;
};

/// HTTP thread only.
task<std::vector<shuttle>> core_members(const context& c);

} // namespace weir::api::estuary
