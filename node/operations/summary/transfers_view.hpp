#pragma once
// What the node has left to send to providers, for the status and for explanations.
#include "node/operations/core/operation.hpp"

namespace weir::api {

struct transfers_view {
  std::uint64_t bytes_left = 0, rate = 0, running = 0, waiting = 0;
  std::optional<std::uint64_t> seconds_left{};
  std::string text{};

  void describe(schema::builder& f);
};

/// The figures cover every owner's data, so only the operator gets them.
std::optional<transfers_view> read_transfers(const context& c);

} // namespace weir::api
