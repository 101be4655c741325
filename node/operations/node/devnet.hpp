#pragma once
// The control endpoints of the embedded devnet, which the node calls over HTTP like any other client.
#include "node/operations/core/operation.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::api {

/// Runs on the loop of `client`, which must outlive it.
devnet_control_actor::behavior_type devnet_control(devnet_control_actor::pointer self, http::client* client,
                                                   const std::string& url);

/// Sends a GET, or a POST if there is a body, to a path below /devnet/. errc::precondition without a devnet.
task<json::value> call_devnet(const context& c, const std::string& path, const std::optional<std::string>& body);

} // namespace weir::api
