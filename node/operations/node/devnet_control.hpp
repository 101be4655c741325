#pragma once
// The control endpoints of the devnet that the node runs, asked over HTTP like
// everybody else's: for handlers on the client's loop thread as a function, for
// the rest as an actor.
#include "adapters/http/client.hpp"
#include "messages/actors/caf.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <functional>
#include <memory>
#include <string>

namespace weir {

class devnet_control {
public:
  /// `url` is that of the control endpoints; the client outlives this object.
  devnet_control(http::client& client, std::string url) : client_{client}, url_{std::move(url)} {}

  /// `path` begins behind /devnet; the body is JSON or empty. Any status is an answer. Loop thread.
  void send(std::string verb, const std::string& path, const std::string& body,
            std::function<void(result<http::client_response>)> done) const;

private:
  http::client& client_;
  std::string url_;
};

/// Verb, path and body as above; the JSON of a success, or the error of the devnet.
using devnet_control_actor =
    caf::typed_actor<caf::replies_to<std::string, std::string, std::string>::with<std::string>>;

/// Lives on the client's loop.
devnet_control_actor::behavior_type devnet_words(devnet_control_actor::pointer self,
                                                 std::shared_ptr<const devnet_control> control);

} // namespace weir
