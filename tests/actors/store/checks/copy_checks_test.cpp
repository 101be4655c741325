// Scheduled checks of copies, the replacement rules, and the guard on offloading.
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/filecoin/deals/promise_fixture.hpp"

namespace weir::test {
namespace {

struct copy_checks : promise {
  content kept;

  /// Six active copies, with providers to spare.
  void place() {
    options.checks.scheduled = true;
    kept = packed(9);
    settle();
    ASSERT_EQ(current().state, content_state::active);
  }
  content current() const { return get<content>(kept.id); }
  void days(int count) {
    for (int i = 0; i < count; ++i)
      pass(epochs_per_day);
  }
  deal nth(std::size_t n) const { return all<deal>().at(n); }
  fake_provider& provider_of(std::size_t n) { return providers->all.at(nth(n).provider); }
  void hide(std::size_t from, std::size_t to, bool hidden = true) {
    for (auto n = from; n < to; ++n)
      provider_of(n).hides = hidden;
  }
  template <class Record, class Change>
  void edit(const typename records::table_of<Record>::key_type& key, Change change) {
    auto before = *records->snapshot()->get<Record>(key);
    auto after = before.value;
    change(after);
    transaction_builder t;
    t.update(before, after);
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  }
  /// The providers of these deals report one peer id on chain from now on.
  void merge_operators(std::size_t from, std::size_t to) {
    for (auto n = from; n < to; ++n) {
      for (auto& miner : chain->miners)
        if (miner.miner == nth(n).provider)
          miner.peer_id = "shared";
      edit<provider>(nth(n).provider, [](provider& p) { p.peer_id = "shared"; });
    }
  }
  result<content> offload(bool force = false) {
    return ask<content>(domain_tree.content, offload_content{{}, kept.id, force});
  }
  bool explains(std::string_view words) const {
    auto e = explain(*records->snapshot(), kept.id, chain->head);
    return std::ranges::any_of(e->sentences, [&](auto& s) { return s.find(words) != std::string::npos; });
  }
};

TEST_F(copy_checks, every_deal_is_checked_once_after_activation) {
  place();
  for (const auto& d : all<deal>()) {
    EXPECT_NE(d.checked_at, no_epoch);
    EXPECT_FALSE(d.check_problem.any()) << d.check_problem.message;
  }
  EXPECT_EQ(providers->ranges, 6); // the content is one block
  EXPECT_EQ(events(event_kind::deal_checked).size(), 6u);
  EXPECT_FALSE(current().at_risk);
}

TEST_F(copy_checks, an_idle_node_is_quiet_and_a_jump_of_a_month_costs_one_round) {
  place();
  const auto revision_before = records->head();
  live(50);
  restart();
  live(5);
  EXPECT_EQ(providers->ranges, 6);
  EXPECT_EQ(records->head(), revision_before);
  pass(30 * epochs_per_day);
  live(5);
  EXPECT_EQ(providers->ranges, 12);
  EXPECT_EQ(events(event_kind::deal_checked).size(), 6u) << "nothing changed";
}

TEST_F(copy_checks, wrong_bytes_are_found_without_a_local_copy_and_count_against_the_provider) {
  place();
  ASSERT_TRUE(offload());
  ASSERT_FALSE(all<piece>().at(0).local);
  provider_of(0).lies = true;
  days(1);
  EXPECT_EQ(nth(0).check_problem.code, errc::corrupt);
  EXPECT_FALSE(nth(1).check_problem.any());
  EXPECT_NE(get<provider>(nth(0).provider).checks_failing_since, no_epoch);
  EXPECT_TRUE(current().at_risk);
  EXPECT_TRUE(explains("failed its last retrieval check"));

  provider_of(0).lies = false;
  pass(epochs_per_hour);
  EXPECT_FALSE(current().at_risk);
  EXPECT_EQ(get<provider>(nth(0).provider).checks_failing_since, no_epoch);
}

TEST_F(copy_checks, a_copy_is_replaced_after_seven_days_and_only_one_a_month) {
  place();
  hide(0, 2);
  days(7);
  EXPECT_EQ(all<deal>().size(), 6u) << "the first failure was six days ago";
  days(1);
  settle();
  EXPECT_EQ(all<deal>().size(), 7u);
  EXPECT_TRUE(nth(0).written_off);
  EXPECT_EQ(nth(0).state, deal_state::active);
  EXPECT_EQ(good_providers().size(), 7u);
  EXPECT_TRUE(explains("another copy of the piece was replaced"));
  EXPECT_EQ(current().state, content_state::active);

  restart();
  days(28);
  EXPECT_EQ(all<deal>().size(), 7u);
  days(2);
  settle();
  EXPECT_EQ(all<deal>().size(), 8u);
  EXPECT_FALSE(current().at_risk);
}

TEST_F(copy_checks, copies_that_are_written_off_are_checked_weekly_and_can_recover) {
  options.checks.scheduled = true;
  packed(6);
  settle();
  for (int i = 0; i < 3; ++i) {
    pack();
    settle();
  }
  ASSERT_EQ(deal_states()[deal_state::active], 24);
  auto written_off = [&] { return std::ranges::count(all<deal>(), true, &deal::written_off); };
  provider_of(0).hides = true;
  days(10);
  ASSERT_EQ(written_off(), 4);
  std::set<std::pair<cid, epoch>> rounds;
  for (int day = 0; day < 14; ++day) {
    days(1);
    for (const auto& d : all<deal>())
      if (d.checked_at == chain->head)
        rounds.emplace(d.piece, d.checked_at);
  }
  EXPECT_LE(rounds.size(), 14u + 2 * 4) << "one round a day for the providers, and one a week for each piece";
  provider_of(0).hides = false;
  days(7);
  EXPECT_EQ(written_off(), 0);
}

TEST_F(copy_checks, an_outage_of_our_own_buys_nothing_and_blames_no_provider) {
  place();
  for (auto& [id, p] : providers->all)
    p.offline = true;
  days(10);
  EXPECT_EQ(events(event_kind::deal_unhealthy).size(), 6u);
  EXPECT_EQ(get<provider>(nth(0).provider).checks_failing_since, no_epoch);
  for (auto& [id, p] : providers->all)
    p.offline = false;
  hide(0, 1);
  days(2);
  EXPECT_EQ(all<deal>().size(), 6u) << "only two days count";
}

TEST_F(copy_checks, two_failures_around_a_long_downtime_are_not_a_week_of_them) {
  place();
  hide(0, 1);
  days(1);
  fell();
  chain->head = chain->head + 20 * epochs_per_day;
  start();
  live(3);
  EXPECT_GT(nth(0).check_failed_for, 0);
  EXPECT_EQ(all<deal>().size(), 6u);
}

TEST_F(copy_checks, a_faulty_sector_is_replaced_after_seven_days_unless_it_recovers) {
  place();
  chain->faulty_sectors = {{nth(0).provider, nth(0).sector}, {nth(1).provider, nth(1).sector}};
  days(4);
  EXPECT_TRUE(current().at_risk);
  EXPECT_TRUE(explains("faulty sector"));
  chain->faulty_sectors.erase({nth(0).provider, nth(0).sector});
  days(3);
  EXPECT_EQ(all<deal>().size(), 6u);
  days(1);
  settle();
  EXPECT_EQ(all<deal>().size(), 7u);
  EXPECT_FALSE(nth(0).written_off);
  EXPECT_TRUE(nth(1).written_off);
  EXPECT_FALSE(current().at_risk);
}

TEST_F(copy_checks, old_and_sealed_only_deals_raise_alerts_and_buy_nothing) {
  place();
  edit<deal>(nth(0).uuid, [](deal& d) { d.replaceable = false; });
  edit<deal>(nth(1).uuid, [](deal& d) { d.keep_unsealed = false; });
  hide(0, 2);
  days(12);
  EXPECT_EQ(all<deal>().size(), 6u);
  EXPECT_EQ(events(event_kind::deal_unhealthy).size(), 2u) << "each alert is raised once";
  EXPECT_TRUE(explains("before Weir checked copies"));
  EXPECT_TRUE(explains("sealed-only"));
  EXPECT_EQ(get<provider>(nth(1).provider).checks_failing_since, no_epoch) << "it promised no unsealed copy";
}

TEST_F(copy_checks, providers_that_turn_out_to_be_one_operator_hold_one_copy) {
  place();
  merge_operators(0, 3);
  days(1);
  EXPECT_EQ(current().state, content_state::degraded);
  settle();
  EXPECT_EQ(all<deal>().size(), 8u);
  EXPECT_EQ(current().state, content_state::active);
  EXPECT_FALSE(current().at_risk);
}

TEST_F(copy_checks, old_deals_with_one_operator_are_at_risk_and_buy_nothing) {
  place();
  for (const auto& d : all<deal>())
    edit<deal>(d.uuid, [](deal& x) { x.replaceable = false; });
  merge_operators(0, 6);
  days(2);
  EXPECT_EQ(all<deal>().size(), 6u);
  EXPECT_TRUE(current().at_risk);
  EXPECT_TRUE(explains("has the same operator as"));
  EXPECT_TRUE(offload()) << "the only operator passes";
}

TEST_F(copy_checks, offload_needs_a_new_check_by_two_operators) {
  place();
  hide(1, 6);
  auto refused = offload();
  ASSERT_FALSE(refused) << "the checks that passed a minute ago are not trusted";
  EXPECT_EQ(refused.error().code, errc::precondition);
  EXPECT_NE(refused.error().message.find("f01005: It has no such piece."), std::string::npos)
      << refused.error().message;
  EXPECT_TRUE(current().local);

  hide(1, 2, false);
  merge_operators(0, 2);
  EXPECT_FALSE(offload()) << "two providers, one operator";
}

TEST_F(copy_checks, offload_succeeds_with_two_operators) {
  place();
  hide(2, 6);
  ASSERT_TRUE(offload());
  EXPECT_FALSE(current().local);
}

TEST_F(copy_checks, a_forced_offload_asks_no_provider) {
  place();
  hide(0, 6);
  const auto ranges = providers->ranges;
  ASSERT_TRUE(offload(true));
  EXPECT_FALSE(current().local);
  EXPECT_EQ(providers->ranges, ranges);
}

TEST_F(copy_checks, data_is_lost_only_when_no_copy_is_left) {
  place();
  const auto data = *read_all(kept.id, read_from::local);
  ASSERT_TRUE(offload());
  hide(0, 6); // nothing can be repaired
  for (int i = 0; i < 5; ++i)
    slash_one();
  EXPECT_FALSE(current().lost);
  slash_one();
  EXPECT_TRUE(current().lost);
  EXPECT_EQ(events(event_kind::content_lost).size(), 1u);

  upload("kept again", data);
  ASSERT_TRUE(close_global());
  live(2);
  EXPECT_FALSE(current().lost);
}

TEST_F(copy_checks, a_car_that_fills_its_segment_is_followed_by_a_zero) {
  constexpr std::size_t segment = 256 * 1024 / 128 * 127, car_overhead = 98;
  const auto data = random_bytes(segment - car_overhead);
  add_providers(6);
  start();
  kept = upload("exact", data);
  upload("next", random_bytes(140'000));
  ASSERT_TRUE(close_global());
  settle();
  const auto at = get<placement>({kept.id, 0});
  ASSERT_EQ(at.offset, 0u);
  ASSERT_GE(at.length, segment);
  const auto file = read_whole(providers->piece_folder / (at.piece.text() + ".piece"));
  ASSERT_EQ(file.at(segment - 1), data.back());
  EXPECT_EQ(file.at(segment), 0);
  EXPECT_TRUE(ask<proof_list_ptr>(domain_tree.piece_prover, prove_content{kept.id}));
  for (const auto& c : all<content>())
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, kept.id}));
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

} // namespace
} // namespace weir::test
