#pragma once
// The networks that `weir init` knows by name, and what their endpoints say about prices.
#include "node/cli/context.hpp"
#include "node/config/options.hpp"

namespace weir::cli {

struct named_network {
  std::string_view name;
  std::string_view chain_name; ///< as its Lotus nodes report it
  std::string_view endpoint;   ///< a public gateway
  std::string_view funding;    ///< where its tokens come from
};

/// The calls per minute that those gateways allow without a key.
inline constexpr const char* public_gateway_rate = "100";

/// Null for any other name.
const named_network* find_network(std::string_view name);

bool is_public_gateway(std::string_view url);

/// Notes the prices of warm storage at `options.chain`, or why they are unknown. It fails only if that endpoint belongs
/// to another named network than `expected`, which may be null.
status show_warm_prices(context& c, const node_options& options, const named_network* expected);

} // namespace weir::cli
