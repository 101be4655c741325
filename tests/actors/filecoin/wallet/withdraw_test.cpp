// FIL comes back out of the market's escrow, but for what deals need of it.
#include "actors/model/deals/plan.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

token_amount fil(const std::string& text) {
  return *token_amount::parse_fil(text);
}

struct escrow_taken_back : domain_fixture {
  escrow_taken_back() {
    add_providers(8);
    start();
    own = *ask_service(*this, get_default_address{});
    chain->escrow = fil("3 FIL");
  }
  result<cid> withdraw(std::optional<token_amount> amount, const std::string& order = {}) {
    return ask_service(*this, withdraw_escrow{own, amount, order});
  }
  token_amount funds_of_deals() const {
    token_amount sum;
    for (auto& d : all<deal>())
      sum = sum + funds_of(d);
    return sum;
  }

  address own;
};

TEST_F(escrow_taken_back, what_no_deal_has_locked_comes_back) {
  chain->locked = fil("1 FIL");
  ASSERT_TRUE(withdraw(fil("1.5 FIL")));
  live(1);
  EXPECT_EQ(chain->escrow, fil("1.5 FIL"));
  EXPECT_EQ(chain->balance, fil("101.5 FIL"));
  auto told = events(event_kind::message_landed);
  ASSERT_EQ(told.size(), 1u);
  EXPECT_EQ(fact_of(told[0], "withdrawn"), fil("1.5 FIL").decimal());

  auto refused = withdraw(fil("0.75 FIL"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::insufficient_funds);
  EXPECT_NE(refused.error().message.find("0.25 FIL is missing"), std::string::npos) << refused.error().message;
  EXPECT_EQ(refused.error().limit, "0.5 FIL");
  ASSERT_TRUE(withdraw(std::nullopt));
  live(1);
  EXPECT_EQ(chain->escrow, chain->locked);
  EXPECT_EQ(withdraw(std::nullopt).error().code, errc::insufficient_funds) << "there is nothing left";
}

TEST_F(escrow_taken_back, what_is_no_amount_is_refused) {
  EXPECT_EQ(withdraw(token_amount{}).error().code, errc::invalid_argument);
  EXPECT_TRUE(all<chain_message>().empty());
}

TEST_F(escrow_taken_back, what_deals_need_that_are_being_made_stays) {
  upload("kept", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  live(1);
  ASSERT_EQ(deal_states()[deal_state::proposed], 6);
  ASSERT_TRUE(withdraw(std::nullopt));
  live(1);
  EXPECT_EQ(chain->escrow, funds_of_deals());
}

TEST_F(escrow_taken_back, what_was_promised_a_moment_ago_stays_until_its_deals_are_there_or_never_will_be) {
  ASSERT_TRUE(ask_service(*this, escrow_need{own, fil("1 FIL"), {deal_uuid{"soon"}}}));
  ASSERT_TRUE(withdraw(std::nullopt));
  live(1);
  EXPECT_EQ(chain->escrow, fil("1 FIL"));
  EXPECT_FALSE(withdraw(std::nullopt));
  live(12);
  EXPECT_TRUE(withdraw(std::nullopt));
  live(1);
  EXPECT_TRUE(chain->escrow.zero());
}

TEST_F(escrow_taken_back, deals_do_not_count_on_what_is_on_its_way_out) {
  chain->slow = true;
  ASSERT_TRUE(withdraw(std::nullopt));
  upload("later", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  live(2);
  EXPECT_TRUE(all<deal>().empty()) << "the chain still tells of 3 FIL";
  chain->slow = false;
  chain->execute();
  live(3);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  EXPECT_EQ(chain->escrow, funds_of_deals());
}

TEST_F(escrow_taken_back, an_order_is_one_message_also_after_a_crash) {
  chain->slow = true;
  auto first = withdraw(fil("1 FIL"), "order");
  ASSERT_TRUE(first);
  crash();
  start();
  live(1);
  EXPECT_EQ(*withdraw(fil("1 FIL"), "order"), *first);
  chain->execute();
  live(1);
  EXPECT_EQ(chain->escrow, fil("2 FIL"));
  EXPECT_EQ(*withdraw(fil("1 FIL"), "order"), *first);
  EXPECT_EQ(chain->seen_messages.size(), 1u);
}

TEST_F(escrow_taken_back, what_is_added_is_added_once_for_an_order) {
  auto add = [this] { return *ask_service(*this, escrow_once{"order", {own, fil("1 FIL")}}); };
  auto first = add();
  restart(); // the answer was lost
  EXPECT_EQ(add(), first);
  live(1);
  EXPECT_EQ(chain->escrow, fil("4 FIL"));
}

} // namespace
} // namespace weir::test
