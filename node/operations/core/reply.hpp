#pragma once
// Where the outcome of asynchronous work goes.
#include "actors/support/service/task.hpp"

#include <functional>
#include <memory>

namespace weir::api {

/// Receives an error or a pointer to the value, exactly once, on the thread of the call.
class completion {
public:
  using function = std::function<void(const error* failure, const void* value)>;
  explicit completion(function f);

  void operator()(const error& failure) const;
  void succeed(const void* value) const;

private:
  std::shared_ptr<const function> function_; ///< shared, because CAF copies its response handlers
};

template <class T>
class reply : public completion {
public:
  using completion::completion;
  using completion::operator();
  explicit reply(const completion& to) : completion{to} {}

  void operator()(const T& value) const { succeed(&value); }
  void operator()(const result<T>& outcome) const { outcome ? succeed(&*outcome) : (*this)(outcome.error()); }

  /// Returns a reply for an earlier step, whose value `convert` turns into a T or a result<T>. Errors pass through.
  template <class Earlier, class Convert>
  reply<Earlier> from(Convert convert) const {
    return reply<Earlier>{[self = *this, convert](const error* failure, const void* value) {
      failure ? self(*failure) : self(convert(*static_cast<const Earlier*>(value)));
    }};
  }

  /// Returns a reply for an earlier step, whose success is answered with `value`.
  template <class Earlier>
  reply<Earlier> with(T value) const {
    return from<Earlier>([value = std::move(value)](const Earlier&) -> const T& { return value; });
  }

  /// Returns a reply for an earlier step, after which `next` starts another. `next` returns a status like a handler.
  template <class Earlier, class Next>
  reply<Earlier> after(Next next) const {
    return reply<Earlier>{[self = *this, next](const error* failure, const void* value) {
      if (const status started = failure ? status{*failure} : next(*static_cast<const Earlier*>(value)); !started)
        self(started.error());
    }};
  }
};

/// The task of a function that takes a reply. `start` runs at once.
template <class T, class Start>
task<T> task_of(Start start) {
  const task_promise<T> done;
  const reply<T> adapted{[done](const error* failure, const void* value) {
    failure ? done(*failure) : done(*static_cast<const T*>(value));
  }};
  if (const status started = start(adapted); !started)
    done(started.error());
  return done.get_task();
}

/// Completes the reply with the outcome of the task, and returns success.
template <class T>
status reply_with(const reply<T>& done, task<T> work) {
  std::move(work).then([done](const result<T>& outcome) { done(outcome); });
  return {};
}

} // namespace weir::api
