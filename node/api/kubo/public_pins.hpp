#pragma once
// Pins as Kubo makes them: public, and fetched if need be. These functions follow the rule of handlers.
#include "node/api/kubo/command.hpp"

namespace weir::api::kubo {

struct pin_request {
  cid root;
  std::string name{};
  bool recursive = true;
};

/// Pins blocks that the node has. errc::not_found names one that it lacks.
status pin_publicly(const context& c, const pin_request& request, const reply<nothing>& done);

/// Also fetches missing blocks through the pin queue. The fetch is cancelled if the client disconnects.
/// With `progress` it sends a line whenever the queue reports progress.
status fetch_and_pin(const command& c, const pin_request& request, bool progress, const reply<nothing>& done);

} // namespace weir::api::kubo
