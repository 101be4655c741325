#pragma once
// Requests and delays as tasks, for any actor.
#include "actors/support/request.hpp"
#include "actors/support/service/task.hpp"
#include "actors/support/timer.hpp"
#include "messages/actors/roles.hpp"

#include <caf/response_type.hpp>

namespace weir {

/// What the typed actor answers to this message. It does not compile for a message that the actor does not take.
template <class Handle, class... Message>
using answer_to = caf::detail::tl_head_t<typename caf::response_type<typename Handle::signatures, Message...>::type>;

/// Returns the value of an answer, or nothing if the answer has another type.
using answer_reader = detail::erased_result (*)(caf::type_erased_tuple& answer);

template <class Answer>
detail::erased_result read_answer(caf::type_erased_tuple& answer) {
  if (!answer.match_element<Answer>(0))
    return {};
  return detail::task_outcome<Answer>{answer.move_if_unshared<Answer>(0)};
}

/// Sends a request, and ends with its answer. A timeout of zero is none.
detail::erased_task send_request(caf::scheduled_actor* self, caf::abstract_actor* to, std::chrono::milliseconds timeout,
                                 caf::message message, answer_reader read);

/// Sends a request. errc::unsupported when `to` is null, because this node's role does not run that actor.
template <class Handle, class... Message>
task<answer_to<Handle, Message...>> ask_actor(caf::scheduled_actor* self, std::chrono::milliseconds timeout,
                                              const Handle& to, Message... message) {
  if (!to)
    return not_in_this_role<Handle>();
  using answer = answer_to<Handle, Message...>;
  return task<answer>{send_request(self, caf::actor_cast<caf::abstract_actor*>(to), timeout,
                                   caf::make_message(std::move(message)...), &read_answer<answer>)};
}

/// The timeout for an actor that always answers in time by itself.
inline constexpr std::chrono::milliseconds own_timeout{0};

/// Ends after the time, for the delay of a retry. It never ends when the node stops first.
task<nothing> delay(caf::scheduled_actor* self, const timer_actor& timer, std::chrono::milliseconds time);

/// Lets any thread run a function in a turn of the actor. It does not keep the actor's handler alive.
class actor_wakeup {
public:
  /// `self` is the running actor. `next` is dropped if that exits first.
  actor_wakeup(caf::scheduled_actor* self, std::function<void()> next);
  /// Call it once.
  void send() const;

private:
  caf::strong_actor_ptr actor_;
  caf::message_id response_;
};

} // namespace weir
