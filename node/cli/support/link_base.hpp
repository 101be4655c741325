#pragma once
#include "node/cli/context.hpp"

namespace weir::cli {

/// The start of a link that a command prints for a browser: the node's `api-url`, or else the address that the command
/// uses. It warns if that is a loopback address behind a proxy.
std::string link_base(context& c);

} // namespace weir::cli
