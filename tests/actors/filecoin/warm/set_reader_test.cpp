// What is read of a data set from a chain that is ahead of the node.
#include "actors/filecoin/warm/set_reader.hpp"

#include "tests/actors/support/service_fixture.hpp"

#include <caf/actor_cast.hpp>

namespace weir::test {
namespace {

using warm_set_reader = service_fixture;

/// Reports every piece as challenged.
caf::behavior chain_with_head(epoch head) {
  return {[head](const chain::get_head&) { return tipset{.height = head}; },
          [](const warm::request_message& request) {
            if (std::holds_alternative<warm::get_piece>(request.body))
              return warm::response_message{warm::piece_state{.live = true, .challenged = true}};
            return warm::response_message{warm::get_contracts::response{}};
          }};
}

TEST_F(warm_set_reader, the_challenged_range_is_dated_by_the_head_of_the_chain) {
  const epoch seen_by_node{1000};
  const epoch head{2440};
  deal copy;
  copy.state = deal_state::activated;
  copy.warm.data_set = 1;
  copy.warm.piece_id = 7;
  copy.warm.rented = true;
  copy.warm.covered_from = epoch{6000};
  warm::set_query query{.deals = {copy}, .now = seen_by_node, .finalized = seen_by_node};
  query.chain = caf::actor_cast<chain_actor>(sys.spawn(chain_with_head, head)); // cast: it takes only these requests
  query.set.data_set = 1;
  query.set.payer = eth_address{}.to_filecoin();
  result<warm::set_observation> seen = fail(errc::timeout);
  on_new_actor([&](caf::scheduled_actor* self) {
    query.self = self;
    warm::observe_set(query).then([&seen](const result<warm::set_observation>& read) { seen = read; });
  });
  run();
  ASSERT_TRUE(seen) << to_string(seen.error());
  EXPECT_EQ(seen->challenged_up_to, 7U);
  EXPECT_EQ(seen->challenged_at, head);
}

} // namespace
} // namespace weir::test
