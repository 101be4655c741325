#pragma once
// A whole node on the deterministic scheduler, whose services a test sends requests.
#include "actors/support/service/directory.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::test {

struct service_fixture : domain_fixture {
  template <class Request>
  using outcome_of = std::shared_ptr<std::optional<result<typename Request::response>>>;

  /// Sends the request without running any actor. The outcome is empty until the service has answered.
  template <class Request>
  outcome_of<Request> begin_request(const service_id& to, Request q, const caller& who = local_operator) {
    auto outcome = std::make_shared<std::optional<result<typename Request::response>>>();
    on_new_actor([outcome, to, q, who, directory = domain_tree.directory](caf::scheduled_actor* sender) {
      directory->ask(sender, to, {who}, q).then([outcome](auto answer) { outcome->emplace(std::move(answer)); });
    });
    return outcome;
  }

  /// Runs all actors until nothing is left to do, and returns the answer. errc::timeout if there is none by then.
  template <class Request>
  result<typename Request::response> request(Request q, const caller& who = local_operator) {
    const auto outcome = begin_request(Request::service, std::move(q), who);
    run();
    return *outcome ? **outcome : fail(errc::timeout, "The service has not answered.");
  }

  void on_new_actor(std::function<void(caf::scheduled_actor*)> begin) {
    sys.spawn([begin = std::move(begin)](caf::event_based_actor* sender) { begin(sender); });
  }
};

} // namespace weir::test
