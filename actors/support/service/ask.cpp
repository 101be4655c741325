#include "actors/support/service/ask.hpp"

namespace weir {

namespace {

/// Ends a task with the answer to a request. One class serves all types of answers.
class answer_handler final : public caf::detail::behavior_impl {
public:
  answer_handler(const detail::erased_promise& done, answer_reader read) : done_{done}, read_{read} {}

  caf::match_case::result invoke(caf::detail::invoke_result_visitor& visit, caf::type_erased_tuple& answer) override {
    if (answer.size() != 1)
      return caf::match_case::no_match;
    auto outcome = answer.match_element<caf::error>(0) ? detail::erased_result{from_caf(answer.get_as<caf::error>(0))}
                                                       : read_(answer);
    if (!outcome.is_set())
      return caf::match_case::no_match;
    done_.settle(std::move(outcome));
    caf::message no_reply;
    visit(no_reply);
    return caf::match_case::match;
  }

private:
  detail::erased_promise done_;
  answer_reader read_;
};

} // namespace

detail::erased_task send_request(caf::scheduled_actor* self, caf::abstract_actor* to, std::chrono::milliseconds timeout,
                                 caf::message message, answer_reader read) {
  const detail::erased_promise done;
  const auto id = self->new_request_id(caf::message_priority::normal);
  to->enqueue(self->ctrl(), id, std::move(message), self->context());
  if (timeout != own_timeout)
    self->request_response_timeout(caf::duration{timeout}, id);
  caf::behavior::impl_ptr handler = caf::make_counted<answer_handler>(done, read);
  self->add_multiplexed_response_handler(id.response_id(), caf::behavior{std::move(handler)});
  return done.get_erased_task();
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
