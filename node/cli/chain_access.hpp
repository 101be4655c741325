#pragma once
// The chain for a command that has no node.
#include "node/runtime/recovery/remote_sources.hpp"

namespace weir::cli {

/// Calls `use` with the chain of `options`. The client's file goes into a temporary folder, so that a wrong endpoint
/// binds no data folder.
status with_chain(const node_options& options, const std::function<void(const recovery::remote_sources&)>& use);

} // namespace weir::cli
