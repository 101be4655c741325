#pragma once
// Work that ends later with a value or an error. A function that returns a task is either a plain function or a
// coroutine, whose steps read in order:
//
//   task<name_view> publish(const request_context& c, std::string name) {
//     WEIR_AWAIT(const auto known, c.ask(timeout, router, get_record{name}));
//     WEIR_CO_CHECK(check_newer(known));
//     co_return view_of(known);
//   }
//
// - A task starts at once and belongs to one actor. It continues when its `task` object is dropped.
// - A coroutine is destroyed, with those that wait for it, when the promise that it waits for is dropped. That happens
//   when its actor exits.
// - Temporaries end at the first wait. So a coroutine takes its parameters by value, except for the context, the
//   request of a handler and named variables of a caller that waits for it. A lambda must not be a coroutine.
// - Only the macros below may wait. GCC 12 destroys a temporary twice in an expression that has `co_await`.
#include "messages/actors/caf.hpp"
#include "messages/types/result.hpp"

#include <coroutine>
#include <functional>
#include <memory>
#include <optional>

namespace weir {

template <class T>
class task;

namespace detail {

template <class T>
struct task_state {
  task_state() = default;
  task_state(const task_state&) = delete;
  task_state& operator=(const task_state&) = delete;
  ~task_state() {
    if (waiting)
      waiting.destroy();
  }

  void settle(result<T>&& value) {
    if (std::exchange(settled, true))
      return;
    if (callback)
      return std::exchange(callback, {})(std::move(value));
    destination->emplace(std::move(value));
    if (waiting)
      std::exchange(waiting, {}).resume();
  }

  bool settled = false;
  std::optional<result<T>> outcome;
  std::optional<result<T>>* destination = &outcome; ///< inside the frame of `waiting`, if there is one
  std::coroutine_handle<> waiting;
  std::function<void(result<T>)> callback;
};

/// The value type of a task that gets an R: T for result<T>, `nothing` for a status, and otherwise R.
template <class R>
struct task_value {
  using type = R;
};
template <class T>
struct task_value<result<T>> {
  using type = std::conditional_t<std::is_void_v<T>, nothing, T>;
};

/// errc::internal for the exception that is being handled, which is logged.
error error_of_exception();

} // namespace detail

template <class R>
using task_value = typename detail::task_value<std::remove_cvref_t<R>>::type;

inline result<nothing> to_result(const status& s) {
  return s ? result<nothing>{nothing{}} : s.error();
}

template <class T>
status to_status(const result<T>& outcome) {
  return outcome ? status{} : outcome.error();
}

/// Ends a task from a callback, on the task's actor. Copies end the same task, and only the first call counts.
template <class T>
class task_promise {
public:
  /// Call it once.
  task<T> get_task() const { return task<T>{state_}; }

  void operator()(result<T> outcome) const {
    const auto state = state_; // the continuation may destroy this promise
    state->settle(std::move(outcome));
  }

private:
  std::shared_ptr<detail::task_state<T>> state_ = std::make_shared<detail::task_state<T>>();
};

template <class T>
class [[nodiscard]] task {
public:
  using value_type = T;

  // A task that has already ended, so that a plain function can return a value and use WEIR_TRY.
  task(result<T> outcome) : outcome_{std::move(outcome)} {}
  task(T value) : outcome_{std::move(value)} {}
  task(error failure) : outcome_{std::move(failure)} {}

  task(task&&) noexcept = default;
  task& operator=(task&&) noexcept = default;
  task(const task&) = delete;
  task& operator=(const task&) = delete;
  ~task() = default;

  /// Calls `next` with the result<T>, at once if the task has ended.
  void then(std::function<void(result<T>)> next) && {
    if (has_ended())
      next(take());
    else
      std::exchange(state_, {})->callback = std::move(next);
  }

  /// A task of what `convert` makes of the value, which may be a result. An error passes through.
  template <class Convert>
  auto map(Convert convert) && {
    const task_promise<task_value<std::invoke_result_t<Convert, T>>> converted;
    std::move(*this).then([converted, convert = std::move(convert)](result<T> outcome) {
      outcome ? converted(convert(*std::move(outcome))) : converted(std::move(outcome).error());
    });
    return converted.get_task();
  }

  // The rest is for the compiler and the macros.

  struct promise_type {
    task_promise<T> promise;
    std::optional<result<T>> outcome;

    promise_type() = default; // not an aggregate, which would be filled from the coroutine's arguments
    task get_return_object() { return promise.get_task(); }
    std::suspend_never initial_suspend() noexcept { return {}; }
    void return_value(result<T> value) { outcome.emplace(std::move(value)); }
    void unhandled_exception() { outcome.emplace(detail::error_of_exception()); }
    /// The caller continues after the coroutine's variables have been destroyed.
    std::suspend_never final_suspend() noexcept {
      if (outcome)
        promise(*std::move(outcome));
      return {};
    }
  };

  struct awaiter {
    task* of;
    bool await_ready() const { return of->has_ended(); }
    /// The frame gives up its reference, so that the promise alone keeps it alive.
    void await_suspend(std::coroutine_handle<> frame) const {
      const auto state = std::move(of->state_);
      state->destination = &of->outcome_;
      state->waiting = frame;
    }
    void await_resume() const {}
  };
  awaiter operator co_await() & { return {this}; }

  /// The result of a task that has ended.
  result<T> take() { return std::move(outcome_ ? outcome_ : state_->outcome).value(); }

private:
  friend task_promise<T>;
  explicit task(std::shared_ptr<detail::task_state<T>> state) : state_{std::move(state)} {}
  bool has_ended() const { return outcome_ || state_->settled; }

  std::optional<result<T>> outcome_;
  std::shared_ptr<detail::task_state<T>> state_;
};

} // namespace weir

#define WEIR_TASK_ WEIR_TRY_NAME_(weir_task_, __LINE__)
#define WEIR_OUTCOME_ WEIR_TRY_NAME_(weir_outcome_, __LINE__)

/// `WEIR_AWAIT_RESULT(auto x, f())`: waits for the task; x is its result<T>.
#define WEIR_AWAIT_RESULT(declaration, ...)                                                                            \
  auto WEIR_TASK_ = (__VA_ARGS__);                                                                                     \
  co_await WEIR_TASK_;                                                                                                 \
  declaration = WEIR_TASK_.take()
/// `WEIR_AWAIT(auto x, f())`: waits for the task; x is its value, or the coroutine ends with its error.
#define WEIR_AWAIT(declaration, ...)                                                                                   \
  auto WEIR_TASK_ = (__VA_ARGS__);                                                                                     \
  co_await WEIR_TASK_;                                                                                                 \
  WEIR_CO_TRY(declaration, WEIR_TASK_.take())
/// The same for a task whose value is not needed. It is one statement.
#define WEIR_AWAIT_CHECK(...)                                                                                          \
  do {                                                                                                                 \
    auto weir_task_ = (__VA_ARGS__);                                                                                   \
    co_await weir_task_;                                                                                               \
    WEIR_CO_CHECK(weir_task_.take());                                                                                  \
  } while (false)
/// WEIR_TRY and WEIR_CHECK for coroutines.
#define WEIR_CO_TRY(declaration, ...)                                                                                  \
  auto WEIR_OUTCOME_ = (__VA_ARGS__);                                                                                  \
  if (!WEIR_OUTCOME_)                                                                                                  \
    co_return std::move(WEIR_OUTCOME_).error();                                                                        \
  declaration = *std::move(WEIR_OUTCOME_)
#define WEIR_CO_CHECK(...)                                                                                             \
  do {                                                                                                                 \
    if (const auto& weir_status_ = (__VA_ARGS__); !weir_status_)                                                       \
      co_return weir_status_.error();                                                                                  \
  } while (false)
