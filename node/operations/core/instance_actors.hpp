#pragma once
// Sends requests to the actor of an FFS instance. The handles of recently used instances are cached, which saves a
// request to the manager on each call. Thread-safe.
#include "node/operations/core/context.hpp"

#include <mutex>

namespace weir::api {

class instance_actors {
public:
  /// `message.instance` names the instance. errc::unsupported in a role without FFS.
  template <class Message>
  task<answer_to<ffs::powergate_actor, Message>> ask(const context& c, Message message,
                                                     std::chrono::milliseconds timeout = ask_time);

private:
  static constexpr std::size_t max_cached = 1024;

  ffs::powergate_actor cached(const instance_id& id);
  /// Asks the manager for the instance's actor, which replaces the cached one.
  task<ffs::powergate_actor> open(const services& node, caf::scheduled_actor* self, const instance_id& id);

  template <class Message>
  task<answer_to<ffs::powergate_actor, Message>> open_and_ask(const services* node, caf::scheduled_actor* self,
                                                              Message message, std::chrono::milliseconds timeout) {
    WEIR_AWAIT(const auto actor, open(*node, self, message.instance));
    WEIR_AWAIT_RESULT(auto answer, ask_actor(self, timeout, actor, std::move(message)));
    co_return answer;
  }

  std::mutex mutex_;
  std::map<instance_id, ffs::powergate_actor> cache_;
};

/// errc::unsupported, for a node whose role does not run FFS.
error ffs_unavailable();

template <class Message>
task<answer_to<ffs::powergate_actor, Message>> instance_actors::ask(const context& c, Message message,
                                                                    std::chrono::milliseconds timeout) {
  using answer = answer_to<ffs::powergate_actor, Message>;
  const auto actor = cached(message.instance);
  if (!actor)
    return open_and_ask(c.node, c.self, std::move(message), timeout);
  const task_promise<answer> done;
  auto failed = [this, node = c.node, self = c.self, done, message, timeout](const caf::error& e) {
    // The cached actor may have stopped before it took the message.
    e == caf::sec::request_receiver_down ? open_and_ask(node, self, message, timeout).then(done) : done(from_caf(e));
  };
  c.self->request(actor, timeout, std::move(message)).then([done](const answer& a) { done(a); }, std::move(failed));
  return done.get_task();
}

} // namespace weir::api
