#pragma once
// A handle to a value that several threads use, one at a time. Copies of the handle share the value.
#include <memory>
#include <mutex>
#include <utility>

namespace weir {

/// `T` may be incomplete where the handle is only stored.
template <class T>
class shared_locked {
public:
  shared_locked() = default;
  explicit shared_locked(T value) : shared_{std::make_shared<guarded>(std::move(value))} {}

  struct locked {
    std::unique_lock<std::mutex> lock;
    T* value;
    T* operator->() const { return value; }
  };
  /// Holds the lock until the end of the full expression.
  locked operator->() const { return {std::unique_lock{shared_->mutex}, &shared_->value}; }

private:
  struct guarded {
    explicit guarded(T initial) : value{std::move(initial)} {}
    std::mutex mutex;
    T value;
  };
  std::shared_ptr<guarded> shared_;
};

} // namespace weir
