#pragma once
// Has the node read its deals on chain and advance their transfers now, instead of when that is due.
#include "node/operations/core/operation.hpp"

namespace weir::api::deal_refresh_ops {

struct refresh_request {
  using response = nothing;
  deal_uuid uuid;
  void describe(schema::builder& f) { f("uuid", uuid, "Only this deal. The default is all that have not ended."); }
};

} // namespace weir::api::deal_refresh_ops
