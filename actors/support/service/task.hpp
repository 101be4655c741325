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
// - Only the macros below may wait. They store the task first, so that no temporary lives across `co_await`.
#include "actors/support/service/erased_task.hpp"
#include "messages/actors/caf.hpp"

#include <functional>
#include <optional>

namespace weir {

namespace detail {

/// Converts implicitly from everything that can end a task<T>.
template <class T>
class task_outcome : public erased_result {
public:
  task_outcome(const T& value) : task_outcome{T(value)} {}
  task_outcome(T&& value) : erased_result{erase(static_cast<T&&>(value))} {}
  task_outcome(const error& failure) : erased_result{failure} {}
  task_outcome(error&& failure) : erased_result{std::move(failure)} {}
  task_outcome(result<T> outcome)
      : erased_result{outcome ? erase(*std::move(outcome)) : erased_result{std::move(outcome).error()}} {}

private:
  static erased_result erase(T&& value) {
    if constexpr (std::is_same_v<T, nothing>) {
      static constinit nothing shared;
      return {&shared, nullptr};
    } else {
      return {new T(static_cast<T&&>(value)), &delete_as<T>};
    }
  }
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

template <class T>
class [[nodiscard]] task : public detail::erased_task {
public:
  using value_type = T;

  // A task that has already ended, so that a plain function can return a value and use WEIR_TRY.
  task(result<T> outcome) : erased_task{detail::task_outcome<T>{std::move(outcome)}} {}
  task(const T& value) : erased_task{detail::task_outcome<T>{value}} {}
  task(T&& value) : erased_task{detail::task_outcome<T>{static_cast<T&&>(value)}} {}
  task(const error& failure) : erased_task{detail::erased_result{failure}} {}
  task(error&& failure) : erased_task{detail::erased_result{std::move(failure)}} {}
  /// For the frame. The value of `erased` must be a T.
  explicit task(erased_task&& erased) : erased_task{std::move(erased)} {}

  /// Calls `next` with the result<T>, at once if the task has ended.
  template <class Next>
  void then(Next next) && {
    on_end({new Next(std::move(next)),
            [](void* function, detail::erased_result& ended) { (*static_cast<Next*>(function))(ended.take<T>()); }});
  }

  /// A task of what `convert` makes of the value, which may be a result. An error passes through.
  template <class Convert>
  auto map(Convert convert) && {
    using value = task_value<decltype(convert(std::declval<T>()))>;
    return task<value>{converted({new Convert(std::move(convert)), [](void* function, detail::erased_result& ended) {
                                    ended = detail::task_outcome<value>(
                                        (*static_cast<Convert*>(function))(ended.take_value<T>()));
                                  }})};
  }

  // The rest is for the compiler and the macros.

  struct promise_type : detail::coroutine_promise {
    // NOLINTNEXTLINE(modernize-use-equals-default): an aggregate would be filled from the coroutine's arguments
    promise_type() {}
    task get_return_object() { return task{promise.get_erased_task()}; }
    void return_value(detail::task_outcome<T> value) { outcome = std::move(value); }
  };

  /// The result of a task that has ended.
  result<T> take() { return outcome().template take<T>(); }
  /// The value of a task that has succeeded.
  T&& take_value() { return outcome().template take_value<T>(); }
};

/// Ends a task from a callback, on the task's actor. Copies end the same task, and only the first call counts.
template <class T>
class task_promise : public detail::erased_promise {
public:
  /// Call it once.
  task<T> get_task() const { return task<T>{get_erased_task()}; }

  void operator()(detail::task_outcome<T> outcome) const { settle(std::move(outcome)); }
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
  if (WEIR_TASK_.has_failed())                                                                                         \
    co_return WEIR_TASK_.outcome().take_error();                                                                       \
  declaration = WEIR_TASK_.take_value()
/// The same for a task whose value is not needed. It is one statement.
#define WEIR_AWAIT_CHECK(...)                                                                                          \
  do {                                                                                                                 \
    auto weir_task_ = (__VA_ARGS__);                                                                                   \
    co_await weir_task_;                                                                                               \
    if (weir_task_.has_failed())                                                                                       \
      co_return weir_task_.outcome().take_error();                                                                     \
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
