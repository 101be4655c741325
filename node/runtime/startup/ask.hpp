#pragma once
// A request from the main thread, which may wait: only at start and at stop.
#include "messages/actors/caf.hpp"

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

#include <chrono>

namespace weir {

template <class Answer, class Handle, class... Message>
result<Answer> ask_and_wait(caf::actor_system& system, std::chrono::milliseconds time, const Handle& whom,
                            Message... message) {
  caf::scoped_actor self{system};
  result<Answer> out = fail(errc::timeout, "An internal request timed out.");
  self->request(whom, time, std::move(message)...)
      .receive([&](const Answer& a) { out = a; }, [&](const caf::error& e) { out = from_caf(e); });
  return out;
}

/// Sends EXIT and waits for the end; false when it takes longer.
bool end_and_wait(caf::actor_system& system, const caf::actor& whom, std::chrono::milliseconds time);

} // namespace weir
