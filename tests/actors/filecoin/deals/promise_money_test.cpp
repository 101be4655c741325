// The promise of deals where money is short, or providers want more of it.
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/model/verdict/explain.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

TEST_F(promise, an_empty_wallet_says_by_how_much_and_goes_on_when_it_is_filled) {
  add_providers(6);
  for (auto& [id, p] : providers->all)
    p.price = token_amount{10'000'000'000ull};
  chain->balance = *token_amount::parse_fil("0.1 FIL");
  start();
  auto c = pack();
  live(2);
  EXPECT_EQ(providers->taken().size(), 0u);
  auto told = get<content>(c.id).problem;
  EXPECT_EQ(told.code, errc::insufficient_funds);
  EXPECT_NE(told.message.find("lacks"), std::string::npos) << told.message;
  EXPECT_EQ(events(event_kind::wallet_low).size(), 1u);
  auto next = explain(*records->snapshot(), c.id, chain->head)->next;
  EXPECT_NE(next.find("FIL"), std::string::npos) << next;
  chain->balance = *token_amount::parse_fil("100 FIL");
  live(15);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_FALSE(get<content>(c.id).problem.any());
  EXPECT_EQ(chain->pushed.size(), 1u);
}

TEST_F(promise, escrow_is_reserved_for_an_intent_whose_event_was_not_heard_yet) {
  add_providers(1);
  start();
  deal x;
  x.uuid = deal_uuid{next_uuid()};
  x.client = *ask_service(*this, get_default_address{});
  x.provider = providers->all.begin()->first;
  x.price_per_epoch = token_amount{10};
  x.start = epoch{2000};
  x.end = epoch{3000};
  chain->escrow = funds_of(x);
  ASSERT_TRUE(ask_service(*this, escrow_need{x.client, funds_of(x), {x.uuid}}));
  EXPECT_EQ(chain->pushed.size(), 0u);
  transaction_builder t;
  t.create(x);
  t.say(event_kind::deal_intended, x.uuid.value);
  ASSERT_TRUE(records->commit_group({t.take()}, unix_ms{wall}).front()); // the hub is not told
  domain_tree.directory->notify(escrow_need{x.client, token_amount{1}, {}});
  run();
  EXPECT_EQ(chain->pushed.size(), 1u) << "the escrow is filled up for both";
}

TEST_F(promise, what_lacked_only_money_is_not_given_up_and_is_placed_when_it_comes) {
  add_providers(6);
  chain->balance = {};
  start();
  auto c = pack();
  pass(95 * epochs_per_day);
  live(2);
  EXPECT_EQ(get<content>(c.id).state, content_state::packed);
  chain->balance = *token_amount::parse_fil("5 FIL");
  pass(epochs_per_day);
  live(15);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
}

TEST_F(promise, a_raised_price_is_asked_for_anew_and_nobody_is_blamed) {
  add_providers(6);
  start();
  for (auto& [id, p] : providers->all) {
    p.price = token_amount{400'000'000};
    p.refuse_with = "storage price per epoch less than asking price: 489 < 195313";
  }
  pack();
  live(1);
  EXPECT_EQ(deal_states()[deal_state::rejected], 6);
  for (auto& [id, p] : providers->all)
    p.refuse_with.clear();
  live(3);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  for (auto& p : all<provider>())
    EXPECT_EQ(p.deals_failed, 0u);
}

TEST_F(promise, a_provider_that_refuses_the_price_that_it_names_is_left_alone) {
  options.deals.start_delay = 5000;
  add_providers(6);
  auto& p = providers->all.begin()->second;
  p.refuse_with = "storage price per epoch less than asking price: 489 < 195313";
  start();
  pack();
  live(2);
  ASSERT_EQ(p.proposals.size(), 1u);
  EXPECT_EQ(get<provider>(p.id).deals_failed, 0u);
  pass(130);
  live(3);
  EXPECT_EQ(p.proposals.size(), 2u);
  EXPECT_GT(get<provider>(p.id).avoid_until, chain->head + 200);
}

} // namespace
} // namespace weir::test
