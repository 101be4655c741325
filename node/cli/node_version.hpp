#pragma once
// Tells a node that is older than this program from a request that is wrong. Commands have no fallbacks for older
// nodes, and ask for the version only after a refusal that an older node would give.
#include "messages/types/error.hpp"

#include <string_view>

namespace weir::cli {

/// Whether a node gives this error for a route, a parameter or a member that it does not know.
bool may_be_unknown_request(const error& refusal);

/// errc::unsupported, with both versions, if the node's release is older than this program's. Otherwise `refusal`.
error explain_by_version(error refusal, std::string_view node_version);

} // namespace weir::cli
