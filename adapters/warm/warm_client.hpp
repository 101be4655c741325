#pragma once
// The Warm Storage client, as an extension of the chain actor. Its requests take several steps and an upload reads
// files, so they run on threads of their own, in three lanes: contract reads, provider requests and uploads.
#include "adapters/chain/warm_extension.hpp"
#include "adapters/warm/provider_client.hpp"

namespace weir::warm {

/// For `chain_options::start_warm`. `loop` is the chain actor's.
std::function<std::shared_ptr<lotus::warm_extension>(lotus::rpc_function)> client_starter(loop::uv_loop& loop,
                                                                                          provider_options options);

} // namespace weir::warm
