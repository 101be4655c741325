#pragma once
// Runs work on the HTTP thread, which owns the second half of `services`, and brings its outcome to the KJ thread.
#include "actors/support/service/ask.hpp"
#include "adapters/loop/uv_loop.hpp"
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

/// It outlives the server.
loop::uv_loop& http_loop(const services& node);

/// Reports the outcome when it is destroyed, so a task that never ends is reported too.
template <class T>
class outcome_sender {
public:
  outcome_sender(core& node, const std::shared_ptr<answer_slot<T>>& slot)
      : wakeup_{node.gate, [slot, outcome = outcome_] { slot->set(std::move(*outcome)); }} {}
  outcome_sender(const outcome_sender&) = delete;
  outcome_sender& operator=(const outcome_sender&) = delete;
  ~outcome_sender() { wakeup_.send(); }

  void set(result<T> outcome) { *outcome_ = std::move(outcome); }

private:
  std::shared_ptr<result<T>> outcome_ =
      std::make_shared<result<T>>(fail(errc::overloaded, "The node is too busy for the call. Try again later."));
  actor_wakeup wakeup_;
};

/// `start` runs and is destroyed on the HTTP thread, so it must capture nothing of KJ, a session or a connection.
template <class T>
kj::Promise<T> on_http_thread(core& node, std::function<task<T>()> start) {
  return answer_of<T>(node, [&](const std::shared_ptr<answer_slot<T>>& slot) {
    http_loop(*node.node)
        .post([start = std::move(start), sender = std::make_shared<outcome_sender<T>>(node, slot)]() mutable {
          sender->set(fail(errc::shutting_down, "The node is stopping."));
          start().then([sender = std::move(sender)](result<T> outcome) { sender->set(std::move(outcome)); });
        });
  });
}

} // namespace weir::rpc
