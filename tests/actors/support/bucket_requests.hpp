#pragma once
// Requests to the bucket creator of a test's node.
#include "actors/buckets/requests.hpp"
#include "actors/support/service/directory.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::test {

/// Runs no actor. The outcome is errc::timeout until the creator has answered.
template <class Request>
std::shared_ptr<result<bucket>> send_to_creator(domain_fixture& node, Request q) {
  auto outcome = std::make_shared<result<bucket>>(fail(errc::timeout, "The service has not answered."));
  node.sys.spawn([outcome, q, directory = node.domain_tree.directory](caf::event_based_actor* sender) {
    directory->ask(sender, Request::service, {}, q).then([outcome](auto answer) { *outcome = std::move(answer); });
  });
  return outcome;
}

inline void begin_close(domain_fixture& node, const close_bucket& which) {
  send_to_creator(node, close_bucket_request{which});
}

inline result<bucket> ask_creator(domain_fixture& node, const create_bucket& spec) {
  const auto outcome = send_to_creator(node, create_bucket_request{spec});
  node.run();
  return *outcome;
}

inline result<bucket> ask_creator(domain_fixture& node, const close_bucket& which) {
  const auto outcome = send_to_creator(node, close_bucket_request{which});
  node.run();
  return *outcome;
}

} // namespace weir::test
