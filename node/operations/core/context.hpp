#pragma once
// One call of an operation as its handler sees it. It is the same for every transport.
//
// The functions that take a reply follow the rule of handlers: they either return an error, or return success and
// complete the reply exactly once.
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/actors/roles.hpp"
#include "node/operations/core/reply.hpp"
#include "node/operations/core/services.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::api {

struct context {
  caller who;
  services* node = nullptr;
  caf::event_based_actor* self = nullptr; ///< sends requests from the transport's thread
  instance_id instance{};                 ///< authorized, for an operation with the role `tenant`
  std::string request_id{};               ///< the same for every retry with one Idempotency-Key; else empty
  std::function<bool()> cancelled{};      ///< whether the caller has gone; may be null
  bool balanced = false;                  ///< it came through `weir proxy`, so the next call may reach another member
  bool has_waited_for_log = false;        ///< the front end has already applied what the cluster had committed

  /// Whether the second half of `services` may be used.
  bool on_http_thread() const { return self == node->self; }
  bool is_cancelled() const { return cancelled && cancelled(); }
  snapshot newest() const { return node->newest(); }
  /// The records at a revision, or the newest.
  result<snapshot> view(const std::optional<revision>& at) const;
  epoch current_epoch() const;
  unix_ms now() const { return node->clock(); }

  /// errc::unauthenticated if the caller's credential has ended since the call was admitted.
  status check_caller() const;

  /// Sends a request to the service that owns it, on the caller's behalf.
  template <class Request>
  task<typename Request::response> ask(Request request) const {
    WEIR_CHECK(check_can_ask());
    return node->actors.directory->ask(self, Request::service, {who, instance, request_id}, std::move(request));
  }

  /// Sends a request to an actor on the caller's behalf. errc::unsupported when this node's role does not run it. It is
  /// refused once the caller's credential has ended, so send a message that cleans up with `ask_actor`.
  template <class Handle, class... Message>
  task<answer_to<Handle, Message...>> ask(std::chrono::milliseconds timeout, const Handle& to,
                                          Message... message) const {
    WEIR_CHECK(check_caller());
    return ask_actor(self, timeout, to, std::move(message)...);
  }

  /// Runs `work` on the pool. It must capture by value, and use only the first half of `services`.
  template <class Work>
  task<task_value<std::invoke_result_t<Work&>>> run_blocking(pool_lane lane, Work work) const {
    WEIR_CHECK(check_running());
    return node->actors.pool->run(self, {lane, who.owner, cancelled}, std::move(work));
  }

  /// Sends a request to an actor on the caller's behalf. errc::unsupported when this node's role does not run it. It is
  /// refused once the caller's credential has ended, so send a message that cleans up in another way.
  template <class Answer, class Handle, class... Message>
  status ask(const reply<Answer>& done, std::chrono::milliseconds timeout, const Handle& to, Message... message) const {
    if (!to)
      return not_in_this_role<Handle>();
    WEIR_CHECK(check_caller());
    self->request(to, timeout, std::move(message)...).then(on_answer<Answer>{done}, on_error{done});
    return {};
  }

  /// Commits the transaction that `build` makes, and replies with the value that it set. `build` takes the newest
  /// records and a T, and runs again after each conflict. The transaction requires the caller's credential.
  template <class T, class Build>
  status commit(const reply<T>& done, Build build, commit_options options = {}) const {
    auto value = std::make_shared<T>();
    return run_commit([build, value](const records::reader& newest) { return build(newest, *value); }, value, done,
                      std::move(options));
  }

  /// Replies with the result of `read`, which runs on another thread where the transport has one. It must use only the
  /// first half of `services`. Reads of `past` revisions have their own queue. errc::overloaded when too many wait.
  template <class T, class Read>
  status in_background(const reply<T>& done, bool past, Read read) const {
    return reply_with(
        done, run_blocking(past ? pool_lane::history : pool_lane::read, [read]() -> result<T> { return read(); }));
  }

private:
  template <class Answer>
  struct on_answer {
    completion done;
    void operator()(const Answer& answer) const { done.succeed(&answer); }
  };
  struct on_error {
    completion done;
    void operator()(const caf::error& e) const;
  };

  status run_commit(build_transaction build, std::shared_ptr<const void> value, const completion& done,
                    commit_options options) const;
  status check_running() const;
  status check_can_ask() const;
};

} // namespace weir::api
