#pragma once
// Finds the HTTP addresses of storage providers without a node.
#include "node/cli/context.hpp"

namespace weir::cli {

/// Reads each provider's addresses from the chain of --chain or --config. A warm provider has
/// its URL in the registry. A Boost provider has only a libp2p address
/// there, and is asked for its HTTP transports. A provider that fails is reported and left out, unless all fail.
result<std::vector<std::string>> provider_urls(context& c, const std::vector<std::string>& providers);

} // namespace weir::cli
