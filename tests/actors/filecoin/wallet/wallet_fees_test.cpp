// The limit on gas, the replacement of stuck messages, and addresses after a restore.
#include "actors/model/wallet/requests.hpp"
#include "storage/filecoin/keystore.hpp"
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"
#include "tests/support/log_lines.hpp"

namespace weir::test {
namespace {

/// The fake chain estimates a gas limit of 1,000, so the fee cap may be at most 500.
struct wallet_fees : domain_fixture {
  wallet_fees() {
    options.wallet.max_fee = token_amount{500'000};
    chain->slow = true;
    chain->premium = token_amount{40};
    start();
    own = *ask_service(*this, get_default_address{});
  }
  void pay() {
    ASSERT_TRUE(ask_service(*this, send_once{"order", {"send", own, address::from_id(99), token_amount{5}}}));
  }
  const filecoin::message& pooled() const { return chain->pool.begin()->second.msg; }
  address own;
};

TEST_F(wallet_fees, an_estimate_over_the_limit_is_capped) {
  chain->fee_cap = chain->premium = token_amount{9000};
  pay();
  EXPECT_EQ(pooled().gas_fee_cap, token_amount{500});
  EXPECT_EQ(pooled().gas_premium, token_amount{500});
}

TEST_F(wallet_fees, a_stuck_message_is_replaced_and_paid_once) {
  auto before = chain->balance;
  pay();
  chain->fee_cap = token_amount{300};
  live(12);
  ASSERT_EQ(chain->pool.size(), 1U);
  EXPECT_EQ(pooled().gas_fee_cap, token_amount{300});
  EXPECT_EQ(pooled().gas_premium, token_amount{51});
  EXPECT_EQ(events(event_kind::message_replaced).size(), 1U);
  auto replacement = chain->pool.begin()->first;
  restart();
  chain->execute();
  live(2);
  EXPECT_EQ(get<chain_message>("order").state, message_state::landed);
  EXPECT_EQ(get<chain_message>("order").cid, replacement);
  EXPECT_EQ(chain->balance, before - token_amount{5});
}

TEST_F(wallet_fees, replacements_stop_at_the_limit_and_say_so) {
  log_lines log;
  pay();
  chain->fee_cap = token_amount{9000};
  live(45);
  ASSERT_EQ(chain->pool.size(), 1U);
  EXPECT_EQ(pooled().gas_fee_cap, token_amount{500});
  EXPECT_EQ(events(event_kind::message_replaced).size(), 1U);
  EXPECT_NE(log.text().find("a higher fee would exceed --max-fee"), std::string::npos) << log.text();
}

TEST_F(wallet_fees, a_message_at_the_going_rate_waits_an_hour_before_it_is_replaced) {
  pay();
  live(115);
  EXPECT_TRUE(events(event_kind::message_replaced).empty());
  live(10);
  EXPECT_EQ(events(event_kind::message_replaced).size(), 1U);
}

/// The folder knows index 0 only, as a backup from that time would.
struct restored_wallet : domain_fixture {
  restored_wallet() {
    start();
    EXPECT_TRUE(ask_service(*this, get_default_address{}));
    words = ask_service(*this, show_seed{true})->words;
    restart();
  }
  address at(std::uint32_t index) const { return filecoin::key_line::of(words)->at(index)->address(); }
  result<wallet_address> for_instance(const std::string& name) {
    return ask_service(*this, create_address{instance_id{name}, name});
  }
  std::string words;
};

TEST_F(restored_wallet, new_addresses_start_after_the_last_one_that_the_chain_knows) {
  chain->known_addresses = {at(2), at(21)};
  EXPECT_EQ(for_instance("a")->addr, at(22));
  chain->known_addresses.insert(at(23));
  EXPECT_EQ(ask_service(*this, create_node_address{"b"})->addr, at(24));
}

TEST_F(restored_wallet, no_address_is_made_until_the_chain_has_answered_once) {
  chain->down = true;
  EXPECT_EQ(for_instance("a").error().code, errc::unreachable);
  chain->down = false;
  EXPECT_EQ(for_instance("a")->addr, at(1));
  chain->down = true;
  EXPECT_EQ(for_instance("b")->addr, at(2));
}

} // namespace
} // namespace weir::test
