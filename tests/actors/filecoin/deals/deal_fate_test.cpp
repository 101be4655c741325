// A deal is replaced only when it is known not to be on chain.
#include "actors/model/deals/requests.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"
#include "tests/support/log_lines.hpp"

namespace weir::test {
namespace {

struct deal_fate : promise {
  /// One deal is proposed, and a second provider could replace it.
  void SetUp() override {
    options.deals.start_delay = 3000;
    add_providers(2);
    start();
    upload("kept", random_bytes(3000), {}, 1);
    ASSERT_TRUE(close_global());
    live(3);
    ours = first(deal_state::proposed);
    ASSERT_EQ(all<deal>().size(), 1U);
    ASSERT_FALSE(ours.uuid.value.empty());
  }
  deal current() const { return get<deal>(ours.uuid); }
  void stay_away(epoch_delta epochs) {
    fell();
    chain->head = chain->head + epochs;
    start();
    live(3);
  }
  /// The deal becomes active while the node is down, longer ago than the chain node looks back.
  deal_id activate_unseen() {
    chain->look_back = 2000;
    auto id = chain->publish(ours);
    chain->activate(id);
    stay_away(4000);
    return id;
  }
  result<nothing> resolve(deal_id id) { return ask_service(*this, resolve_deal{ours.uuid, id}); }
  void provider_reports_failure() {
    auto& p = providers->all.at(ours.provider);
    p.checks = true;
    p.pieces[ours.piece].at(0) ^= 1;
  }
  deal ours;
};

TEST_F(deal_fate, events_are_requested_below_the_head_in_short_ranges_for_our_client) {
  chain->publish(ours);
  stay_away(1000);
  EXPECT_EQ(current().state, deal_state::published);
  for (const auto& asked : chain->events_asked) {
    EXPECT_LT(asked.to, chain->head);
    EXPECT_LE(asked.to - asked.from, 360);
    EXPECT_EQ(asked.clients, std::vector<std::uint64_t>{100});
  }
}

TEST_F(deal_fate, publications_of_other_clients_are_not_fetched) {
  chain->events.push_back({market_event::kind::published, deal_id{77}, 555, ours.provider.id(), chain->head, {}});
  live(3);
  EXPECT_TRUE(chain->deals_asked.empty());
}

TEST_F(deal_fate, an_id_that_cannot_be_fetched_is_kept_until_it_is_answered) {
  chain->activate(chain->publish(ours));
  chain->deal_failures = 30;
  stay_away(4000);
  EXPECT_EQ(current().state, deal_state::proposed) << "past its start, but not failed";
  live(35);
  EXPECT_EQ(current().state, deal_state::active);
  EXPECT_EQ(all<deal>().size(), 1U);
}

TEST_F(deal_fate, what_lies_just_inside_the_look_back_is_read) {
  chain->look_back = 2000;
  fell();
  chain->head = chain->head + 120;
  chain->publish(ours);
  chain->head = chain->head + 1980;
  start();
  live(3);
  EXPECT_EQ(current().state, deal_state::published);
}

TEST_F(deal_fate, a_deal_in_unread_history_is_unknown_and_not_replaced) {
  activate_unseen();
  EXPECT_TRUE(current().fate_unknown);
  EXPECT_EQ(current().problem.code, errc::outcome_unknown);
  auto asked = providers->asked_status;
  restart();
  live(20);
  EXPECT_GT(providers->asked_status, asked) << "the provider is still asked";
  EXPECT_EQ(current().state, deal_state::proposed);
  EXPECT_EQ(all<deal>().size(), 1U);
  EXPECT_EQ(events(event_kind::deal_unresolved).size(), 1U);
  EXPECT_EQ(get<provider>(ours.provider).deals_failed, 0U);
}

TEST_F(deal_fate, a_gap_is_remembered_across_a_restart_before_the_start) {
  chain->look_back = 2000;
  chain->publish(ours);
  stay_away(2500);
  stay_away(1000);
  EXPECT_TRUE(current().fate_unknown);
}

TEST_F(deal_fate, history_that_was_read_before_a_restart_is_no_gap) {
  chain->look_back = 2000;
  for (int i = 0; i < 3; ++i)
    stay_away(1100);
  EXPECT_EQ(current().state, deal_state::failed);
  EXPECT_FALSE(current().fate_unknown);
}

TEST_F(deal_fate, a_chain_node_with_more_history_settles_it) {
  activate_unseen();
  chain->look_back = 0;
  stay_away(1);
  EXPECT_EQ(current().state, deal_state::active);
  EXPECT_FALSE(current().fate_unknown);
  EXPECT_FALSE(current().problem.any());
}

TEST_F(deal_fate, without_any_events_it_is_unknown) {
  chain->no_events = true;
  pass(3010);
  live(8);
  EXPECT_TRUE(current().fate_unknown);
  EXPECT_EQ(all<deal>().size(), 1U);
}

TEST_F(deal_fate, the_operator_names_its_id_which_is_verified) {
  EXPECT_EQ(resolve(deal_id{}).error().code, errc::precondition);
  auto id = activate_unseen();
  auto other = ours;
  other.end = other.end + 1;
  EXPECT_EQ(resolve(chain->publish(other)).error().code, errc::invalid_argument);
  EXPECT_EQ(resolve(deal_id{99}).error().code, errc::not_found);
  ASSERT_TRUE(resolve(id));
  live(1);
  EXPECT_EQ(current().state, deal_state::active);
  EXPECT_EQ(all<deal>().size(), 1U);
}

TEST_F(deal_fate, the_operator_has_it_replaced_without_blaming_the_provider) {
  activate_unseen();
  ASSERT_TRUE(resolve(deal_id{}));
  live(3);
  EXPECT_EQ(current().state, deal_state::failed);
  EXPECT_FALSE(current().fate_unknown);
  EXPECT_EQ(deal_states()[deal_state::proposed], 1);
  EXPECT_EQ(get<provider>(ours.provider).deals_failed, 0U);
}

TEST_F(deal_fate, the_chain_outranks_a_provider_that_reports_a_failure) {
  provider_reports_failure();
  chain->activate(chain->publish(ours));
  chain->syncing = true; // the provider is heard first
  live(20);
  chain->syncing = false;
  live(3);
  EXPECT_EQ(current().state, deal_state::active);
  EXPECT_EQ(all<deal>().size(), 1U);
}

TEST_F(deal_fate, a_reported_failure_counts_when_the_chain_does_not_have_the_deal) {
  provider_reports_failure();
  live(20);
  EXPECT_EQ(current().state, deal_state::failed);
  chain->publish(ours);
  live(2);
  EXPECT_EQ(current().state, deal_state::published) << "it is still followed";
}

TEST_F(deal_fate, a_published_deal_is_not_fetched_at_every_head) {
  auto id = chain->publish(ours);
  live(2);
  chain->deals_asked.clear();
  live(30);
  EXPECT_LE(chain->deals_asked.size(), 4U);
  chain->activate(id);
  live(1);
  EXPECT_EQ(current().state, deal_state::activated);
}

TEST_F(deal_fate, the_price_of_a_deal_that_missed_its_start_is_freed_for_the_next) {
  auto id = chain->publish(ours);
  live(2);
  auto escrow = chain->escrow;
  pass(3010);
  live(10);
  EXPECT_EQ(current().state, deal_state::failed);
  EXPECT_FALSE(chain->deals.contains(id));
  EXPECT_EQ(deal_states()[deal_state::proposed], 1);
  EXPECT_EQ(chain->escrow, escrow) << "the replacement needed no new FIL";
  auto messages = all<chain_message>().size();
  restart();
  live(3);
  EXPECT_EQ(all<chain_message>().size(), messages);
}

TEST_F(deal_fate, a_slashed_deal_is_logged_as_a_warning) {
  settle();
  log_lines log;
  slash_one();
  EXPECT_NE(log.text().find("[warning] deal " + ours.uuid.value + " (id 1)"), std::string::npos) << log.text();
}

struct rejected_deal : promise {
  void SetUp() override {
    add_providers(2);
    providers->all.at(address::from_id(1000)).refuse_with = "no";
    start();
    upload("kept", random_bytes(3000), {}, 1);
    ASSERT_TRUE(close_global());
    live(4);
    refused = first(deal_state::rejected);
    ASSERT_FALSE(refused.uuid.value.empty());
  }
  deal refused;
};

TEST_F(rejected_deal, is_followed_if_its_provider_publishes_it) {
  restart();
  auto id = chain->publish(refused);
  live(2);
  EXPECT_EQ(get<deal>(refused.uuid).state, deal_state::published);
  EXPECT_EQ(get<deal>(refused.uuid).id, id);
  EXPECT_FALSE(get<deal>(refused.uuid).problem.any());
  chain->activate(id);
  live(10);
  EXPECT_EQ(get<deal>(refused.uuid).state, deal_state::active);
}

TEST_F(rejected_deal, is_forgotten_after_its_start) {
  settle();
  pass(refused.start - chain->head + 10);
  live(3);
  chain->deals_asked.clear();
  chain->events.push_back({market_event::kind::published, deal_id{77}, 100, refused.provider.id(), chain->head, {}});
  live(3);
  EXPECT_EQ(std::ranges::count(chain->deals_asked, deal_id{77}), 0);
}

} // namespace
} // namespace weir::test
