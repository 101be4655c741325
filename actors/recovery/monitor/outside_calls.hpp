#pragma once
// The chain and the providers in blocking calls, for a thread of the pool. The readers of pieces and parts pull their
// input, so they cannot run inside an actor.
#include "actors/store/piece_reader/provider_link.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/actors/warm.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include <future>

namespace weir::recovery {

struct outside_calls {
  static constexpr std::chrono::minutes timeout{5};

  caf::actor_system* system = nullptr;
  domain env;
  chain_actor chain;
  fetcher_actor fetcher; ///< returns the bytes as providers have them

  /// errc::shutting_down soon after the node begins to stop.
  template <class Handle, class Message>
  result<answer_to<Handle, Message>> ask(const Handle& to, const Message& message) const {
    using answer = result<answer_to<Handle, Message>>;
    constexpr std::chrono::milliseconds stop_latency{50};
    const auto promise = std::make_shared<std::promise<answer>>();
    auto future = promise->get_future();
    if (*env.stopping)
      return fail(errc::shutting_down, "The node is stopping.");
    const auto asker = system->spawn(std::function<void(caf::event_based_actor*)>{[to, message, promise](auto* self) {
      ask_actor(self, timeout, to, message).then([promise](answer got) { promise->set_value(std::move(got)); });
    }});
    while (future.wait_for(stop_latency) != std::future_status::ready)
      if (*env.stopping) {
        caf::anon_send_exit(asker, caf::exit_reason::kill);
        return fail(errc::shutting_down, "The node is stopping.");
      }
    return future.get();
  }

  template <class Request>
  result<typename Request::response> ask_warm(const Request& request) const {
    WEIR_TRY(auto answer, ask(chain, warm::request_message{request}));
    return warm::unpack<Request>(std::move(answer));
  }

  provider_link providers() const { return provider_link::through(*system, fetcher, env.stopping); }
};

} // namespace weir::recovery
