// What the services of deals report to `weir doctor`, and how they continue when the cause is gone.
#include "actors/model/deals/requests.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::test {
namespace {

/// The record store refuses the transactions that have one kind of event.
struct failing_deal_work : promise {
  void dress(tree_parts& parts) override {
    parts.store = filter = sys.spawn([this](record_store_actor::pointer me) -> record_store_actor::behavior_type {
      return {
          [this, me](atom::commit verb, const transaction& t) -> caf::result<committed_ptr> {
            if (refused && std::ranges::count(t.events, *refused, &event::kind) > 0)
              return to_caf(fail(errc::corrupt, "The record is damaged."));
            return me->delegate(gate, verb, t);
          },
          [](const fold_log&) {},
          [this, me](atom::status verb) -> caf::result<record_store_status> { return me->delegate(gate, verb); },
      };
    });
  }
  void undress() override { stop(std::exchange(filter, {})); }

  void expect_failure_and_recovery(const std::string& name) {
    EXPECT_TRUE(failing_services(*this).contains(name));
    refused.reset();
    live(15);
    settle();
    EXPECT_EQ(failing_services(*this), std::set<std::string>{});
    EXPECT_EQ(all<content>().at(0).state, content_state::active);
    EXPECT_EQ(all<deal>().size(), 6U);
    expect_no_duplicates();
  }

  record_store_actor filter;
  std::optional<event_kind> refused;
};

TEST_F(failing_deal_work, the_selector_cannot_record_a_provider) {
  refused = event_kind::provider_seen;
  packed(6);
  expect_failure_and_recovery("miner_selector");
}

TEST_F(failing_deal_work, the_maker_sends_nothing_without_its_intent) {
  refused = event_kind::deal_intended;
  packed(6);
  live(15);
  EXPECT_TRUE(providers->taken().empty());
  expect_failure_and_recovery("deal_maker");
  EXPECT_EQ(chain->seen_messages.size(), 1U) << "the escrow was filled twice";
}

TEST_F(failing_deal_work, the_queue_does_not_resend_a_proposal_whose_answer_it_cannot_record) {
  refused = event_kind::deal_proposed;
  packed(6);
  live(5);
  EXPECT_EQ(providers->taken().size(), 6U);
  expect_failure_and_recovery("transfer_queue");
}

TEST_F(failing_deal_work, the_tracker_cannot_record_an_activation) {
  refused = event_kind::deal_active;
  packed(6);
  settle();
  expect_failure_and_recovery("deal_tracker");
}

TEST_F(failing_deal_work, the_rollup_cannot_move_a_piece) {
  refused = event_kind::piece_placed;
  packed(6);
  settle();
  expect_failure_and_recovery("rollup");
}

TEST_F(failing_deal_work, the_wallet_deposits_once_while_it_cannot_record_the_receipt) {
  refused = event_kind::message_landed;
  packed(6);
  live(15);
  expect_failure_and_recovery("wallet");
  EXPECT_EQ(chain->seen_messages.size(), 1U);
  EXPECT_EQ(all<chain_message>().at(0).state, message_state::landed);
}

TEST_F(failing_deal_work, a_payment_is_not_called_refused_while_a_restart_would_send_it) {
  refused = event_kind::message_failed;
  start();
  const auto own = *ask_service(*this, get_default_address{});
  chain->refuses = "the pool is full";
  EXPECT_TRUE(ask_service(*this, send_once{{}, {"send", own, address::from_id(99), token_amount{1}}}));
  EXPECT_TRUE(failing_services(*this).contains("wallet"));
  chain->refuses.clear();
  restart();
  live(3);
  EXPECT_EQ(chain->landed.size(), 1U);
}

TEST_F(failing_deal_work, the_checker_fails_for_its_own_commit_and_not_for_a_provider) {
  options.checks.scheduled = true;
  packed(6);
  settle();
  refused = event_kind::deal_checked;
  providers->all.begin()->second.hides = true;
  pass(epochs_per_day);
  EXPECT_TRUE(failing_services(*this).contains("copy_checker"));
  refused.reset();
  pass(epochs_per_day);
  EXPECT_TRUE(std::ranges::any_of(all<deal>(), [](const deal& x) { return x.check_problem.any(); }));
  EXPECT_EQ(failing_services(*this), std::set<std::string>{});
}

TEST_F(failing_deal_work, waiting_for_escrow_and_providers_is_no_failure) {
  add_providers(4);
  providers->all.at(address::from_id(1000)).offline = true;
  providers->all.at(address::from_id(1001)).refuse_with = "no";
  chain->slow = true;
  start();
  pack();
  live(10);
  EXPECT_EQ(all<piece>().at(0).problem.code, errc::overloaded);
  EXPECT_EQ(failing_services(*this), std::set<std::string>{});
  chain->slow = false;
  chain->execute();
  live(15);
  EXPECT_EQ(deal_states()[deal_state::proposed], 2);
  EXPECT_EQ(failing_services(*this), std::set<std::string>{});
}

TEST_F(failing_deal_work, a_tracker_that_starts_after_a_head_does_not_wait_for_the_next) {
  packed(6);
  live(3);
  chain->publish(first(deal_state::proposed));
  stop(domain_tree.directory->handle_of(service_ids::deal_tracker));
  pass(1);
  ASSERT_EQ(deal_states()[deal_state::published], 0);
  advance(std::chrono::seconds{10});
  EXPECT_EQ(deal_states()[deal_state::published], 1);
}

} // namespace
} // namespace weir::test
