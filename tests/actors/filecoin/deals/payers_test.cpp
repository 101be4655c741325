// Several addresses pay for deals: each waits for its own money, and spends it once.
#include "actors/model/deals/plan.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/ffs/ffs_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

struct payers : ffs_fixture {
  void give_own_address(const instance_id& id) {
    ASSERT_TRUE(ask_service(*this, get_default_address{})); // the node's own
    auto own = ask_service(*this, create_node_address{id.value});
    ASSERT_TRUE(own);
    auto before = *records->snapshot()->get<ffs::instance>(id);
    auto after = before.value;
    after.wallet = own->addr;
    records::transaction_builder t;
    t.update(before, after);
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, std::move(t).take()));
  }
};

TEST_F(payers, an_address_that_waits_for_its_money_holds_up_nobody_else) {
  give_own_address(a);
  chain->escrow = token_amount{100'000'000}; // of each; enough for one deal, not for four
  chain->slow = true;
  auto id = stage(a, random_bytes(100'000));
  ASSERT_TRUE(push(a, id, both(4)));
  live(2);
  ASSERT_EQ(chain->pool.size(), 1u);
  ASSERT_TRUE(all<deal>().empty());
  upload("of the node", random_bytes(100'000), {}, 1);
  ASSERT_TRUE(close_global());
  live(2);
  EXPECT_EQ(deal_states()[deal_state::proposed], 1);

  live(8);
  auto told = get<content_selection>(entry(a, id).cold.content).problem.message;
  EXPECT_NE(told.find(chain->pool.begin()->first.text()), std::string::npos) << told;
  chain->slow = false;
  chain->execute();
  live(15);
  EXPECT_EQ(deals_of(a, id).size(), 4u);
  EXPECT_FALSE(get<content_selection>(entry(a, id).cold.content).problem.any());
}

TEST_F(payers, what_one_address_pays_for_at_once_is_paid_in_full) {
  for (int i = 0; i < 3; ++i)
    for (auto& of : {a, b})
      ASSERT_TRUE(push(of, stage(of, random_bytes(100'000)), both(2)));
  live(15);
  token_amount funds;
  for (auto& d : all<deal>())
    funds = funds + funds_of(d);
  EXPECT_EQ(deal_states()[deal_state::proposed], 12);
  EXPECT_GE(chain->escrow, funds);
}

} // namespace
} // namespace weir::test
