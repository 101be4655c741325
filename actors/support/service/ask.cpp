#include "actors/support/service/ask.hpp"

#include "messages/support/log.hpp"

namespace weir {

error detail::error_of_exception() {
  auto made = fail(errc::internal, "The operation failed with an exception.");
  try {
    throw;
  } catch (const std::exception& e) {
    made.value = e.what();
  } catch (...) {
    made.value = "not a standard exception";
  }
  spdlog::error("{}", to_string(made));
  return made;
}

void send_request(caf::scheduled_actor* self, caf::abstract_actor* to, std::chrono::milliseconds timeout,
                  caf::message message, caf::behavior handler) {
  const auto id = self->new_request_id(caf::message_priority::normal);
  to->enqueue(self->ctrl(), id, std::move(message), self->context());
  if (timeout != own_timeout)
    self->request_response_timeout(caf::duration{timeout}, id);
  self->add_multiplexed_response_handler(id.response_id(), std::move(handler));
}

task<nothing> delay(caf::scheduled_actor* self, const timer_actor& timer, std::chrono::milliseconds time) {
  const task_promise<nothing> done;
  run_after(self, timer, time, [done] { done(nothing{}); });
  return done.get_task();
}

actor_wakeup::actor_wakeup(caf::scheduled_actor* self, std::function<void()> next)
    : actor_{self->ctrl()}, response_{self->new_request_id(caf::message_priority::normal).response_id()} {
  self->add_multiplexed_response_handler(response_, caf::behavior{[next = std::move(next)](nothing) { next(); }});
}

void actor_wakeup::send() const {
  actor_->enqueue(nullptr, response_, caf::make_message(nothing{}), nullptr);
}

} // namespace weir
