#pragma once
// One call of an operation as its handler sees it. It is the same for every transport.
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/actors/roles.hpp"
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
  std::uint64_t body_size = 0;            ///< that the request has announced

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
    if (node->vault)
      return run_now(work);
    WEIR_CHECK(check_running());
    return node->actors.pool->run(self, {lane, who.owner, cancelled}, std::move(work));
  }

private:
  template <class Work>
  static task<task_value<std::invoke_result_t<Work&>>> run_now(Work& work) {
    if constexpr (std::is_same_v<std::invoke_result_t<Work&>, status>)
      return to_result(work());
    else
      return work();
  }
  status check_running() const;
  status check_can_ask() const;
};

} // namespace weir::api
