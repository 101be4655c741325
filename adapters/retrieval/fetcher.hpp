#pragma once
// The fetcher of messages/actors/fetch.hpp over plain HTTP: GET /piece/{cid}
// with ranges at the base URLs of a provider's multiaddresses, tried in turn.
// A Boost provider is then asked for its HTTP transports over libp2p.
// Nothing but 206 with exactly the range is taken, and what comes is bounded
// by what was asked for. What the bytes are is for the caller to verify.
//
// A response that is cut off continues where it stopped. A request has no limit
// on its total time. It fails when its provider stops making progress, so a
// caller needs no timeout of its own.
#include "adapters/http/client.hpp"
#include "adapters/loop/hosted.hpp"
#include "messages/actors/fetch.hpp"

namespace weir::deals {
class boost_client;
} // namespace weir::deals

namespace weir::retrieval {

struct fetcher_options {
  loop::milliseconds connect_timeout{10'000};
  /// The period over which the progress of a range is measured.
  loop::milliseconds progress_period{30'000};
  /// Bytes a second. A slower provider times out, unless it has its share of a link that others keep busy.
  std::uint64_t min_rate = 8 << 10;
  std::uint32_t max_range = 12 << 20; ///< bytes: errc::too_large above it
  std::size_t max_waiting = 256;      ///< requests under way; more are errc::overloaded
  /// First pause for `retries_if_busy`. The three pauses outlast the 5 s for which Curio caches an error.
  loop::milliseconds busy_pause{1000};
  deals::boost_client* boost = nullptr; ///< outlives the actor; without it, only addresses on chain are used
};

/// `client` lives on `loop`, the host's, and outlives the actor.
fetcher_actor spawn_fetcher(loop::host& host, loop::uv_loop& loop, http::client& client, fetcher_options options = {});

} // namespace weir::retrieval
