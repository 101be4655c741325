#pragma once
// Requests to the services of a test's node, and what those report to `weir doctor`.
#include "actors/support/service/directory.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::test {

/// Runs all actors until nothing is left to do, lets `epochs` pass, and returns the answer. errc::timeout if there is
/// none by then.
template <class Request>
result<typename Request::response> ask_service(domain_fixture& node, Request q, int epochs = 0) {
  const auto outcome =
      std::make_shared<result<typename Request::response>>(fail(errc::timeout, "The service has not answered."));
  node.sys.spawn([outcome, q, directory = node.domain_tree.directory](caf::event_based_actor* sender) {
    directory->ask(sender, Request::service, {}, q).then([outcome](auto answer) { *outcome = std::move(answer); });
  });
  node.run();
  node.live(epochs);
  return *outcome;
}

inline std::set<std::string> failing_services(const domain_fixture& node) {
  std::set<std::string> names;
  for (const auto& row : node.domain_tree.directory->statuses())
    if (row.failing > 0)
      names.insert(row.name);
  return names;
}

} // namespace weir::test
