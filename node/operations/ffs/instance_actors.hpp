#pragma once
// Sends requests to the actor of an FFS instance. The handles of recently used instances are cached, which saves a
// request to the manager on each call. Thread-safe.
#include "node/operations/core/context.hpp"

#include <mutex>

namespace weir::api {

class instance_actors {
public:
  /// `message.instance` names the instance. errc::unsupported in a role without FFS.
  template <class Answer, class Message>
  status ask(const context& c, const reply<Answer>& done, Message message,
             std::chrono::milliseconds timeout = ask_time);

private:
  static constexpr std::size_t max_cached = 1024;

  ffs::powergate_actor cached(const instance_id& id);
  void forget(const instance_id& id);
  status open(const context& c, const instance_id& id, const reply<ffs::powergate_actor>& done);

  std::mutex mutex_;
  std::map<instance_id, ffs::powergate_actor> cache_;
};

/// errc::unsupported, for a node whose role does not run FFS.
error ffs_unavailable();

template <class Answer, class Message>
status instance_actors::ask(const context& c, const reply<Answer>& done, Message message,
                            std::chrono::milliseconds timeout) {
  const auto actor = cached(message.instance);
  auto reopen = [this, node = c.node, self = c.self, done, message, timeout] {
    const context again{{}, node, self};
    auto send = [again, done, message, timeout](const ffs::powergate_actor& opened) {
      return again.ask(done, timeout, opened, message);
    };
    forget(message.instance);
    return open(again, message.instance, done.template after<ffs::powergate_actor>(send));
  };
  if (!actor)
    return reopen();
  auto failed = [done, reopen = std::make_shared<decltype(reopen)>(std::move(reopen))](const caf::error& e) {
    // The cached actor may have stopped before it took the message.
    if (const auto sent = e == caf::sec::request_receiver_down ? (*reopen)() : status{from_caf(e)}; !sent)
      done(sent.error());
  };
  c.self->request(actor, timeout, std::move(message)).then([done](const Answer& a) { done(a); }, std::move(failed));
  return {};
}

} // namespace weir::api
