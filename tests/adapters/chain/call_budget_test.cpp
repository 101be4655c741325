// Public endpoints: the call budget, and what a gateway says about events and faults.
#include "adapters/chain/call_budget.hpp"

#include "messages/types/base64.hpp"
#include "storage/filecoin/cbor.hpp"
#include "tests/adapters/chain/fake_node.hpp"
#include "tests/support/log_lines.hpp"

namespace weir::lotus {
namespace {

using namespace std::chrono_literals;

/// Starts calls as fast as the budget allows; how many.
int calls_between(call_budget& budget, loop::milliseconds from, loop::milliseconds to) {
  int calls = 0;
  for (auto now = std::max(from, budget.ready_at(from)); now < to; now = std::max(now, budget.ready_at(now))) {
    budget.ready_at(now);
    budget.spend(now);
    ++calls;
  }
  return calls;
}

TEST(call_budget, keeps_to_the_configured_rate_after_a_burst_of_ten_seconds) {
  call_budget budget{120};
  EXPECT_NEAR(calls_between(budget, 0s, 60s), 140, 1);
  budget.on_new_head();
  EXPECT_NEAR(calls_between(budget, 60s, 120s), 120, 1);
}

TEST(call_budget, a_refusal_pauses_and_halves_once_and_heads_restore) {
  call_budget budget{0};
  for (int i = 0; i < 100; ++i)
    budget.spend(1s);
  budget.refused(2s, 30s);
  budget.refused(3s, 5s);
  EXPECT_EQ(budget.ready_at(4s), 32s);
  EXPECT_EQ(budget.rate(), 50);
  for (int i = 0; i < 15; ++i)
    budget.on_new_head();
  EXPECT_NEAR(budget.rate(), 104, 1);
}

TEST(call_budget, urgent_calls_go_first_and_none_starves) {
  call_budget budget{0};
  std::array<int, call_priorities> turns{};
  EXPECT_EQ(budget.pick({false, true, true, true}), priority_of("MpoolPush"));
  for (int i = 0; i < 1000; ++i)
    ++turns.at(static_cast<std::size_t>(budget.pick({true, true, true, true}).value()));
  EXPECT_TRUE(std::is_sorted(turns.rbegin(), turns.rend()));
  EXPECT_GT(turns.back(), 0);
  EXPECT_LT(priority_of("ChainHead"), priority_of("StateMarketBalance"));
  EXPECT_LT(priority_of("StateMarketStorageDeal"), priority_of("StateMinerInfo"));
}

struct public_endpoint : test::fake_node {
  errc events_error(const std::string& words, std::int64_t to) {
    set_error("GetActorEventsRaw", 1, words);
    chain::get_market_events request{epoch{to - 5}, epoch{to}, {1234}};
    return ask<std::vector<market_event>>(chain, request).error().code;
  }
  bool faulty(std::uint64_t sector) {
    return ask<sector_health>(chain, chain::get_sector_health{address::from_id(1000), sector})->faulty;
  }
};

TEST_F(public_endpoint, a_refused_call_waits_and_is_repeated_more_often_than_a_failed_one) {
  int refusals = 3;
  set_made("ChainHead", [&](const json&) {
    status = refusals-- > 0 ? 429 : 200;
    return tipset(5);
  });
  begin();
  EXPECT_EQ(ask<weir::tipset>(chain, chain::get_head{})->height, epoch{5});
  EXPECT_EQ(calls_of("ChainHead"), 4);
}

TEST_F(public_endpoint, events_are_filtered_by_client_and_refusals_are_told_apart) {
  begin();
  listen();
  notify(json::array({change("current", 1000)}));
  ASSERT_EQ(hears.next(), "c1000 f1");
  EXPECT_EQ(events_error("failed to get events: not found in index", 999), errc::out_of_sync);
  EXPECT_EQ(last_params[0]["fields"]["client"][0]["value"], base64_encode(filecoin::cbor_uint(1234)));
  EXPECT_EQ(events_error("range end is in the future, highest epoch: 998", 999), errc::out_of_sync);
  EXPECT_EQ(events_error("failed to get events: not found in index", 500), errc::compacted);
  EXPECT_EQ(events_error("bad tipset height: lookbacks of more than 24h0m0s are disallowed", 500), errc::compacted);
}

TEST_F(public_endpoint, a_full_node_lists_faults_as_runs) {
  set("StateMinerFaults", json::array({2, 3, 1, 1}));
  begin();
  for (std::uint64_t sector = 0; sector < 9; ++sector)
    EXPECT_EQ(faulty(sector), (sector >= 2 && sector <= 4) || sector == 6) << sector;
}

TEST_F(public_endpoint, a_gateway_is_asked_about_the_sector_only_if_the_provider_has_faults) {
  set("StateMinerSectorCount", {{"Live", 9}, {"Active", 9}, {"Faulty", 0}});
  set("StateCall", {{"MsgRct", {{"ExitCode", 0}, {"Return", base64_encode(bytes{0x82, 2, 0x43, 0x82, 0, 0})}}}});
  begin();
  EXPECT_FALSE(faulty(7));
  set("StateMinerSectorCount", {{"Live", 9}, {"Active", 8}, {"Faulty", 1}});
  EXPECT_TRUE(faulty(7));
  EXPECT_EQ(calls_of("StateCall"), 1);
}

TEST_F(public_endpoint, a_failing_request_for_finality_is_logged_once) {
  test::log_lines log;
  set_error("ChainGetFinalizedTipSet", -32601, "method not found");
  begin();
  listen();
  for (std::int64_t height : {10, 11}) {
    notify(json::array({change(height == 10 ? "current" : "apply", height)}));
    hears.next();
  }
  auto text = log.text();
  auto first = text.find("ChainGetFinalizedTipSet failed");
  EXPECT_NE(first, std::string::npos) << text;
  EXPECT_EQ(first, text.rfind("ChainGetFinalizedTipSet failed"));
}

} // namespace
} // namespace weir::lotus
