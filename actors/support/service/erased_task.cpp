#include "actors/support/service/erased_task.hpp"

#include "messages/support/log.hpp"

namespace weir::detail {

erased_result::erased_result(const error& failure)
    : value_{new_error(failure)}, destroy_{&delete_as<error>}, is_failure_{true} {}

erased_result::erased_result(error&& failure)
    : value_{new_error(std::move(failure))}, destroy_{&delete_as<error>}, is_failure_{true} {}

erased_result::erased_result(erased_result&& other) noexcept
    : value_{std::exchange(other.value_, nullptr)}, destroy_{std::exchange(other.destroy_, nullptr)},
      is_failure_{std::exchange(other.is_failure_, false)} {}

erased_result& erased_result::operator=(erased_result&& other) noexcept {
  erased_result taken{std::move(other)};
  std::swap(value_, taken.value_);
  std::swap(destroy_, taken.destroy_);
  std::swap(is_failure_, taken.is_failure_);
  return *this;
}

erased_result::~erased_result() {
  if (destroy_ != nullptr)
    destroy_(value_);
}

std::shared_ptr<void> erased_result::share_value() {
  if (destroy_ == nullptr)
    return {std::shared_ptr<void>{}, value_};
  return {std::exchange(value_, nullptr), std::exchange(destroy_, nullptr)};
}

struct task_state {
  task_state() = default;
  task_state(const task_state&) = delete;
  task_state& operator=(const task_state&) = delete;
  ~task_state() {
    if (waiting)
      waiting.destroy();
  }

  bool settled = false;
  erased_result outcome;
  erased_result* destination = &outcome; ///< inside the frame of `waiting`, if there is one
  std::coroutine_handle<> waiting;
  erased_callback callback;
};

erased_task::erased_task(erased_result&& outcome) : outcome_{std::move(outcome)} {}

erased_task::erased_task(std::shared_ptr<task_state> state) : state_{std::move(state)} {}

erased_task::erased_task(erased_task&& other) noexcept = default;
erased_task& erased_task::operator=(erased_task&& other) noexcept = default;
erased_task::~erased_task() = default;

bool erased_task::has_ended() const {
  return outcome_.is_set() || state_->settled;
}

erased_result& erased_task::outcome() {
  return outcome_.is_set() ? outcome_ : state_->outcome;
}

void erased_task::on_end(erased_callback next) {
  if (!has_ended()) {
    std::exchange(state_, {})->callback = std::move(next);
    return;
  }
  auto ended = std::move(outcome()); // `next` may destroy this task
  next(ended);
}

erased_task erased_task::converted(erased_callback convert) {
  if (has_ended()) {
    auto ended = std::move(outcome());
    if (!ended.has_failed())
      convert(ended);
    return erased_task{std::move(ended)};
  }
  const erased_promise promise;
  on_end(erased_callback::of([promise, convert = std::move(convert)](erased_result& ended) mutable {
    if (!ended.has_failed())
      convert(ended);
    promise.settle(std::move(ended));
  }));
  return promise.get_erased_task();
}

bool erased_task::awaiter::await_ready() const {
  return of->has_ended();
}

void erased_task::awaiter::await_suspend(std::coroutine_handle<> frame) const {
  const auto state = std::move(of->state_);
  state->destination = &of->outcome_;
  state->waiting = frame;
}

erased_promise::erased_promise() : state_{std::make_shared<task_state>()} {}

erased_promise::erased_promise(const erased_promise& other) = default;
erased_promise::erased_promise(erased_promise&& other) noexcept = default;
erased_promise& erased_promise::operator=(const erased_promise& other) = default;
erased_promise& erased_promise::operator=(erased_promise&& other) noexcept = default;
erased_promise::~erased_promise() = default;

erased_task erased_promise::get_erased_task() const {
  return erased_task{state_};
}

void erased_promise::settle(erased_result&& outcome) const {
  const auto state = state_; // the continuation may destroy this promise
  if (std::exchange(state->settled, true))
    return;
  if (state->callback) {
    auto ended = std::move(outcome);
    return std::exchange(state->callback, {})(ended);
  }
  *state->destination = std::move(outcome);
  if (state->waiting)
    std::exchange(state->waiting, {}).resume();
}

std::suspend_never coroutine_promise::final_suspend() noexcept {
  if (outcome.is_set())
    promise.settle(std::move(outcome));
  return {};
}

void coroutine_promise::unhandled_exception() {
  outcome = erased_result{error_of_exception()};
}

error error_of_exception() {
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

} // namespace weir::detail
