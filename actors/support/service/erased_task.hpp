#pragma once
// The part of a task (task.hpp) that does not depend on the type of its value, so that it is compiled once.
#include "messages/types/result.hpp"

#include <coroutine>
#include <memory>

namespace weir::detail {

template <class T>
void delete_as(void* object) {
  delete static_cast<T*>(object);
}

/// A value on the heap, an error, or neither yet. The user knows the type of the value.
class erased_result {
public:
  erased_result() = default;
  /// `destroy` is null for a value that is not owned.
  erased_result(void* value, void (*destroy)(void*)) : value_{value}, destroy_{destroy} {}
  explicit erased_result(const error& failure);
  explicit erased_result(error&& failure);
  erased_result(const erased_result&) = delete;
  erased_result(erased_result&& other) noexcept;
  erased_result& operator=(const erased_result&) = delete;
  erased_result& operator=(erased_result&& other) noexcept;
  ~erased_result();

  bool is_set() const { return value_ != nullptr; }
  bool has_failed() const { return is_failure_; }
  void* address() const { return value_; }
  error&& take_error() { return std::move(*static_cast<error*>(value_)); }
  template <class T>
  T&& take_value() {
    return static_cast<T&&>(*static_cast<T*>(value_));
  }
  template <class T>
  result<T> take() {
    if (has_failed())
      return take_error();
    return take_value<T>();
  }
  /// Hands the value over to a shared pointer.
  std::shared_ptr<void> share_value();

private:
  void* value_ = nullptr;
  void (*destroy_)(void*) = nullptr;
  bool is_failure_ = false;
};

/// Owns a function of an erased_result. Unlike std::function, it compiles only two small functions for each lambda.
class erased_callback {
public:
  erased_callback() = default;
  template <class Function>
  erased_callback(Function* owned, void (*call)(void* function, erased_result&))
      : function_{owned, &delete_as<Function>}, call_{call} {}

  template <class Function>
  static erased_callback of(Function function) {
    return {new Function(std::move(function)),
            [](void* owned, erased_result& outcome) { (*static_cast<Function*>(owned))(outcome); }};
  }

  explicit operator bool() const { return function_.is_set(); }
  void operator()(erased_result& outcome) { call_(function_.address(), outcome); }

private:
  erased_result function_;
  void (*call_)(void*, erased_result&) = nullptr;
};

struct task_state;

class erased_task {
public:
  explicit erased_task(erased_result&& outcome);
  explicit erased_task(std::shared_ptr<task_state> state);
  erased_task(const erased_task&) = delete;
  erased_task(erased_task&& other) noexcept;
  erased_task& operator=(const erased_task&) = delete;
  erased_task& operator=(erased_task&& other) noexcept;
  ~erased_task();

  /// Calls `next` with the outcome, at once if the task has ended.
  void on_end(erased_callback next);
  /// A task of what `convert` leaves in its argument. It is called only for a value.
  erased_task converted(erased_callback convert);

  /// These two are for a task that has ended.
  erased_result& outcome();
  bool has_failed() { return outcome().has_failed(); }

  struct awaiter {
    erased_task* of;
    bool await_ready() const;
    /// The frame gives up its reference, so that the promise alone keeps it alive.
    void await_suspend(std::coroutine_handle<> frame) const;
    void await_resume() const {}
  };
  awaiter operator co_await() & { return {this}; }

private:
  bool has_ended() const;

  erased_result outcome_;
  std::shared_ptr<task_state> state_;
};

class erased_promise {
public:
  erased_promise();
  erased_promise(const erased_promise& other);
  erased_promise(erased_promise&& other) noexcept;
  erased_promise& operator=(const erased_promise& other);
  erased_promise& operator=(erased_promise&& other) noexcept;
  ~erased_promise();

  erased_task get_erased_task() const;
  /// Only the first call counts.
  void settle(erased_result&& outcome) const;

private:
  std::shared_ptr<task_state> state_;
};

/// What the promise types of all coroutines have in common.
struct coroutine_promise {
  std::suspend_never initial_suspend() noexcept { return {}; }
  /// The caller continues after the coroutine's variables have been destroyed.
  std::suspend_never final_suspend() noexcept;
  void unhandled_exception();

  erased_promise promise;
  erased_result outcome;
};

/// errc::internal for the exception that is being handled, which is logged.
error error_of_exception();

} // namespace weir::detail
