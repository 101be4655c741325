// What is otherwise on the main network than on a devnet.
#include "actors/model/deals/requests.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

TEST_F(promise, what_was_published_while_the_node_was_away_is_found_as_far_back_as_a_gateway_looks) {
  options.deals.start_delay = 9000;
  chain->look_back = 2880;
  packed(6);
  live(1);
  ASSERT_EQ(deal_states()[deal_state::proposed], 6);
  fell();
  chain->head = chain->head + 5000;
  for (auto& d : providers->taken())
    chain->publish(d);
  chain->head = chain->head + 1000;
  start();
  live(5);
  EXPECT_EQ(deal_states()[deal_state::published], 6);
}

TEST_F(promise, a_chain_node_that_wants_fewer_calls_is_asked_for_the_same_events_again) {
  options.deals.start_delay = 9000;
  packed(6);
  live(1);
  fell();
  chain->head = chain->head + 2000;
  for (auto& d : providers->taken())
    chain->publish(d);
  chain->head = chain->head + 2500;
  chain->syncing = true;
  start();
  live(3);
  chain->syncing = false;
  live(5);
  EXPECT_EQ(deal_states()[deal_state::published], 6);
}

/// Curio and Boost ask for the client's market balance, which only an address has that the chain knows (Lotus,
/// chain/stmgr/actors.go, MarketBalance).
TEST_F(promise, deals_for_nothing_wait_for_a_wallet_that_the_chain_knows) {
  add_providers(6);
  for (auto& [id, p] : providers->all)
    p.price = {};
  chain->accounts[address::from_id(7)] = token_amount{1};
  start();
  pack();
  live(12);
  EXPECT_EQ(providers->taken().size(), 0u);
  ASSERT_EQ(events(event_kind::wallet_low).size(), 1u);
  chain->accounts[*ask_service(*this, get_default_address{})] = token_amount{1};
  live(15);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
}

/// The list of the main network has those with power in its consensus: 10 TiB at least.
TEST_F(promise, a_provider_that_is_named_is_asked_though_the_list_lacks_it) {
  start();
  live(1);
  add_providers(2);
  selection_request wanted{{}, 1024, 2, {}, false};
  wanted.terms.only = {address::from_id(1000)};
  wanted.terms.trusted = {address::from_id(1001), address::from_id(99)};
  auto found = ask_service(*this, select_providers{wanted});
  ASSERT_TRUE(found) << to_string(found.error());
  ASSERT_EQ(found->chosen.size(), 1u);
  EXPECT_EQ(found->chosen[0].id, address::from_id(1000));
  run();
  EXPECT_EQ(all<provider>().size(), 2u) << "f099 is none";
}

TEST_F(promise, who_has_our_deals_is_asked_though_the_list_lacks_it) {
  packed(6);
  settle();
  auto one = all<deal>()[0].provider;
  chain->power[one] = {{}, token_amount{900}};
  providers->all.at(one).price = token_amount{2'000'000};
  restart();
  pass(300);
  EXPECT_EQ(records->snapshot()->get<provider>(one)->value.price, token_amount{2'000'000});
}

/// A gateway gives so many answers a minute, and a provider is looked at anew every two hours.
TEST_F(promise, a_chain_node_that_wants_fewer_calls_says_nothing_of_a_provider) {
  add_providers(2);
  start();
  live(1);
  chain->syncing = true;
  pass(300);
  ASSERT_EQ(all<provider>().size(), 2u);
  for (auto& p : all<provider>())
    EXPECT_TRUE(p.reachable) << p.problem.message;
}

} // namespace
} // namespace weir::test
