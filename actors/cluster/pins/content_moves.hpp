#pragma once
// Gives one member a copy of some contents, in place of another member's.
#include "actors/cluster/pins/pin_requests.hpp"
#include "actors/support/service/service.hpp"

namespace weir::cluster {

struct move_contents_request {
  static constexpr auto service = service_ids::replicated_pins;
  using response = nothing;
  std::vector<content_id> contents;
  std::string member;

  void describe(schema::builder& f) {
    f("contents", contents, "The ids of contents that have a local copy.").required().at_most(1000);
    f("member", member, "The name or id of the member that gets a copy.").required();
  }
};

/// The contents that share their pieces or batches move too. The old member releases its copy once the new one is
/// verified. A later repair or rebalancing may move them again.
task<nothing> move_contents(const request_context& c, const move_contents_request& q);

} // namespace weir::cluster
