#pragma once
// Pins as Kubo makes them: public, and fetched if need be.
#include "node/api/kubo/command.hpp"

namespace weir::api::kubo {

struct pin_request {
  cid root;
  std::string name{};
  bool recursive = true;
};

/// Pins blocks that the node has. errc::not_found names one that it lacks.
task<nothing> pin_publicly(context c, pin_request request);

/// Also fetches missing blocks through the pin queue. The fetch is cancelled if the client disconnects.
/// With `progress` it sends a line whenever the queue reports progress.
task<nothing> fetch_and_pin(const command& c, pin_request request, bool progress);

} // namespace weir::api::kubo
