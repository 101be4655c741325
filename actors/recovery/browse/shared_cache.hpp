#pragma once
// A cache for several threads, which loads each value once.
#include "messages/types/result.hpp"

#include <deque>
#include <future>
#include <map>
#include <memory>
#include <mutex>

namespace weir::recovery {

/// It keeps the `max_size` newest values, and errors too.
template <class Key, class Value>
class shared_cache {
public:
  using outcome = result<std::shared_ptr<const Value>>;

  explicit shared_cache(std::size_t max_size) : max_size_{max_size} {}

  /// `load` returns a result<Value>. It runs without the lock, and other callers with this key wait for it.
  template <class Load>
  outcome get(const Key& key, Load load) {
    std::unique_lock lock{mutex_};
    auto [at, is_new] = values_.try_emplace(key);
    if (is_new) {
      at->second = std::async(std::launch::deferred, [load]() -> outcome {
        WEIR_TRY(auto value, load());
        return std::make_shared<const Value>(std::move(value));
      });
      order_.push_back(key);
    }
    const auto value = at->second;
    if (order_.size() > max_size_) {
      values_.erase(order_.front());
      order_.pop_front();
    }
    lock.unlock();
    return value.get();
  }

private:
  std::size_t max_size_;
  std::mutex mutex_;
  std::map<Key, std::shared_future<outcome>> values_;
  std::deque<Key> order_;
};

} // namespace weir::recovery
