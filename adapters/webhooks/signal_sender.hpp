#pragma once
// Sends the node's heartbeat and alerts over HTTP.
#include "adapters/http/client.hpp"
#include "adapters/loop/hosted.hpp"
#include "messages/actors/signals.hpp"

namespace weir::webhooks {

/// `client` lives on the host's loop, and is stopped before the host.
signal_sender_actor spawn_signal_sender(loop::host& host, http::client& client);

http::client_request request_of_signal(const send_signal& signal);

/// The body of an alert's request.
std::string alert_json(const condition_alert& alert);

} // namespace weir::webhooks
