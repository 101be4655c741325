// Whom the budgets charge, and what goes first in the node's.
#include "actors/model/budgets/budget.hpp"
#include "actors/model/budgets/user_budgets.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/select.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"

namespace weir::test {
namespace {

struct deal_budgets : promise {
  const owner_id alice{"alice"}, bob{"bob"};
  /// Of one deal for a content of 300,000 bytes.
  const token_amount one_deal = price_per_epoch(token_amount{1'000'000}, 1 << 19) * token_amount{600'000};

  void set_budget(const owner_id& owner, const token_amount& limit) {
    transaction_builder t;
    ASSERT_TRUE(budgets::set_user_budget(*records->snapshot(), {owner, limit, 1000}, chain->head, t));
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
    run();
  }
  token_amount spent_by(const owner_id& owner) const {
    return budgets::user_spent(*records->snapshot(), {owner, {}, 1000}, chain->head).value_or({});
  }
  void close_and_settle() {
    ASSERT_TRUE(close_global());
    live(4);
    settle();
  }
  std::size_t deals_of_first_piece(const cid& id) const {
    return static_cast<std::size_t>(std::ranges::count(all<deal>(), id, &deal::piece));
  }
};

TEST_F(deal_budgets, a_shared_piece_is_charged_by_bytes_and_further_copies_to_their_owner) {
  add_providers(3);
  start();
  set_budget(alice, one_deal * token_amount{10});
  set_budget(bob, one_deal * token_amount{10});
  const auto large = upload("a", random_bytes(240'000), {}, 2, alice);
  upload("b", random_bytes(80'000), {}, 2, bob);
  close_and_settle();
  ASSERT_EQ(all<piece>().size(), 1U);
  const auto price = funds_of(all<deal>().at(0));
  EXPECT_EQ(spent_by(bob), price.divided_by(4) * token_amount{2});
  EXPECT_EQ(spent_by(alice), (price * token_amount{3}).divided_by(4) * token_amount{2});

  const auto before = records->snapshot()->get<content>(large.id);
  auto raised = before->value;
  raised.copies = 3;
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, transaction_builder{}.update(*before, raised).take()));
  const auto shares = budgets::piece_shares::load(*records->snapshot(), all<deal>().at(0).piece, {}, false);
  EXPECT_TRUE(shares->divide(price, 3) == (budgets::owner_amounts{{alice, price}}));
}

TEST_F(deal_budgets, a_user_gets_the_deals_that_fit_and_the_rest_in_the_next_period) {
  add_providers(4);
  providers->all.begin()->second.refuse_with = "no";
  start();
  set_budget(alice, one_deal * token_amount{2});
  const auto c = upload("a", random_bytes(300'000), {}, 3, alice);
  close_and_settle();
  EXPECT_EQ(good_providers().size(), 2U) << "a rejected deal costs nothing";
  EXPECT_EQ(get<content>(c.id).problem.code, errc::over_budget);
  pass(1100);
  live(4);
  settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
}

TEST_F(deal_budgets, the_same_bytes_of_an_owner_without_budget_block_nobody) {
  add_providers(2);
  start();
  set_budget(alice, {});
  const auto data = random_bytes(300'000);
  upload("a", data, {}, 2, alice);
  const auto c = upload("b", data, {}, 2, bob);
  close_and_settle();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_TRUE(spent_by(alice).zero());
}

TEST_F(deal_budgets, a_repair_goes_before_new_data_that_waited_longer) {
  add_providers(4);
  options.deals.budget = {one_deal * token_amount{2}, 5000};
  start();
  const auto old = upload("old", random_bytes(300'000), {}, 2);
  close_and_settle();
  const auto first_piece = all<deal>().at(0).piece;
  for (int i = 0; i < 4; ++i) {
    upload("new", random_bytes(300'000), {}, 2);
    close_and_settle();
  }
  slash_one();
  ASSERT_EQ(all<deal>().size(), 2U);
  restart();
  pass(5000);
  live(4);
  settle();
  EXPECT_EQ(get<content>(old.id).state, content_state::active);
  EXPECT_EQ(deals_of_first_piece(first_piece), 3U);
  EXPECT_EQ(all<deal>().size(), 4U) << "new data gets the rest";
}

/// The budget covers three cheap deals, or one at the last provider. New data waits, and an old piece has lost a copy.
struct budget_with_dear_provider : deal_budgets {
  content old, added;

  void SetUp() override {
    add_providers(5);
    providers->all.at(address::from_id(1004)).price = token_amount{3'000'000};
    options.deals.budget = {(one_deal * token_amount{7}).divided_by(2), 5000};
    start();
    old = upload("old", random_bytes(300'000), {}, 3);
    close_and_settle();
    added = upload("new", random_bytes(300'000), {}, 1);
    close_and_settle();
    slash_one();
    ASSERT_EQ(all<deal>().size(), 3U);
  }
};

TEST_F(budget_with_dear_provider, a_refused_repair_keeps_its_place_before_new_data) {
  providers->all.at(address::from_id(1003)).refuse_with = "no";
  pass(5000);
  live(15);
  settle();
  EXPECT_EQ(deal_states()[deal_state::rejected], 1);
  EXPECT_EQ(get<content>(old.id).state, content_state::active);
  EXPECT_EQ(get<content>(added.id).problem.code, errc::over_budget);
}

TEST_F(budget_with_dear_provider, new_data_gets_the_rest_once_the_repair_is_published) {
  pass(5000);
  live(4);
  EXPECT_EQ(all<deal>().size(), 4U);
  settle();
  pass(250);
  settle();
  EXPECT_EQ(get<content>(added.id).state, content_state::active);
}

TEST_F(deal_budgets, new_data_leaves_room_for_renewals_that_fall_due_in_the_period) {
  add_providers(2);
  options.deals.budget = {one_deal * token_amount{2}, 5000};
  start();
  upload("old", random_bytes(300'000), {}, 2);
  close_and_settle();
  const auto first = all<deal>().at(0);
  pass(first.end - options.deals.renew_before - 2000 - chain->head);
  const auto c = upload("new", random_bytes(300'000), {}, 2);
  close_and_settle();
  EXPECT_EQ(all<deal>().size(), 2U);
  EXPECT_NE(get<content>(c.id).problem.message.find("renewals go first"), std::string::npos);
  pass(2100);
  live(4);
  EXPECT_EQ(deals_of_first_piece(first.piece), 4U);
}

TEST(budget_rules, a_failed_deal_counts_while_its_provider_can_still_publish_it) {
  deal d;
  d.state = deal_state::failed;
  d.start = epoch{100};
  d.problem = {errc::timeout, "silent"};
  EXPECT_TRUE(may_be_paid(d, epoch{100}));
  EXPECT_FALSE(may_be_paid(d, epoch{101}));
  d.problem = {errc::unreachable, "the proposal was not sent"};
  EXPECT_FALSE(may_be_paid(d, epoch{50}));
}

} // namespace
} // namespace weir::test
