// The providers, sets and nonces of new warm copies, and the budgets and funds that limit them.
#include "actors/filecoin/warm/copy_planner.hpp"

#include "actors/model/budgets/tables.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

#include <algorithm>

namespace weir::test {
namespace {

struct warm_copy_planner : warm_fixture {
  static constexpr std::uint64_t copy_rent = 1'000'000, set_rent = 10'000'000;
  warm::planning_facts facts;
  content stored_content;
  std::uint8_t drawn = 0;

  void SetUp() override {
    warm_fixture::SetUp();
    stored_content = add_content("a", 2, "ann");
    for (std::uint8_t number = 1; number <= 3; ++number) {
      provider made;
      made.id = made.owner = warm_address(number);
      made.kind = deal_kind::warm;
      made.reachable = made.indexes_ipfs = true;
      save(made);
    }
    facts.now = facts.account.read_at = now;
    facts.account.payer = warm_address(100);
    facts.account.available = facts.account.rent_allowance = facts.account.lockup_allowance = token_amount{1ULL << 60};
    facts.prices.per_tib_month = token_amount{1ULL << 40}; // one for each byte
    facts.prices.per_set_month = token_amount{set_rent};
    facts.prices.lockup_epochs = warm::epochs_per_month;
    facts.world = {[] { return unix_ms{1}; }, [this] { return "planned" + std::to_string(++drawn); },
                   [this](std::span<std::uint8_t> out) { std::ranges::fill(out, ++drawn); }};
  }

  warm::copy_plan plan(std::uint32_t wanted = 2, std::uint32_t repairs = 0) const {
    warm::plan_copies request{held, {}, {held.cid, held.padded_size, wanted, {}, false, {.warm = true}}, 0, repairs};
    auto made = warm::make_plan(*store->snapshot(), request, facts);
    EXPECT_TRUE(made);
    return made.value_or({});
  }
};

TEST_F(warm_copy_planner, a_replacement_of_a_recovered_piece_has_the_size_of_its_source) {
  const auto source = add_copy(1);
  held.payload_size = held.unpadded_size();
  const auto made = plan(1, 1);
  ASSERT_EQ(made.intents.size(), 1U);
  EXPECT_EQ(made.intents[0].warm.piece, source.warm.piece);
  EXPECT_EQ(made.intents[0].warm.size, source.warm.size);
  EXPECT_EQ(made.intents[0].warm.rent, source.warm.rent);
}

TEST_F(warm_copy_planner, an_open_set_is_preferred_unless_it_has_missed_a_proof) {
  auto set = set_at(3);
  set.pieces = 1;
  save(set);
  auto made = plan();
  ASSERT_EQ(made.intents.size(), 2U);
  EXPECT_EQ(made.intents[0].warm.set, set.id);
  EXPECT_EQ(made.new_sets.size(), 1U);
  set.unproven_since = now;
  save(set);
  made = plan(3);
  EXPECT_EQ(made.intents.size(), 2U);
  EXPECT_EQ(std::ranges::count(made.intents, set.provider, &deal::provider), 0);
}

TEST_F(warm_copy_planner, a_provider_whose_set_was_ended_for_missing_proofs_is_avoided_for_a_month) {
  auto set = set_at(3);
  set.unproven_since = now - 1000;
  set.closed_at = set.end = now;
  set.settled = true;
  save(set);
  EXPECT_EQ(plan(3).intents.size(), 2U);
  facts.now = now + 30 * epochs_per_day;
  EXPECT_EQ(plan(3).intents.size(), 3U);
}

TEST_F(warm_copy_planner, a_nonce_changes_only_after_it_was_used) {
  save(set_at(1));
  auto earlier = add_copy(1, deal_state::failed);
  EXPECT_EQ(plan(1).intents.at(0).warm.nonce, earlier.warm.nonce);
  earlier.warm.data_set = 1;
  save(earlier);
  EXPECT_NE(plan(1).intents.at(0).warm.nonce, earlier.warm.nonce);
}

TEST_F(warm_copy_planner, a_plan_is_void_once_its_set_is_closed) {
  auto set = set_at(1);
  save(set);
  const auto made = plan(1);
  transaction_builder t;
  EXPECT_TRUE(warm::claim_sets(*store->snapshot(), made.intents, made.new_sets, t).value_or(false));
  set.closed_at = now;
  save(set);
  EXPECT_EQ(commit(t.take()), errc::conflict);
  transaction_builder again;
  EXPECT_FALSE(warm::claim_sets(*store->snapshot(), made.intents, made.new_sets, again).value_or(true));
}

TEST_F(warm_copy_planner, the_budget_of_the_node_counts_the_fee_of_each_set_and_spares_repairs) {
  save(warm::rent_budget{warm::node_budget_key, token_amount{2 * (copy_rent + set_rent) - 1}});
  EXPECT_EQ(plan().intents.size(), 1U);
  EXPECT_EQ(plan().shortage.code, errc::over_budget);
  EXPECT_EQ(plan(2, 2).intents.size(), 2U);
  save(warm::rent_budget{warm::node_budget_key, token_amount{2 * (copy_rent + set_rent)}});
  EXPECT_EQ(plan().intents.size(), 2U);
}

TEST_F(warm_copy_planner, a_user_with_a_budget_in_fil_needs_one_for_rent) {
  save(budgets::user_budget{stored_content.owner, token_amount{1}, epochs_per_day});
  EXPECT_EQ(plan().intents.size(), 0U);
  save(warm::rent_budget{stored_content.owner, token_amount{copy_rent}});
  EXPECT_EQ(plan().intents.size(), 1U);
  add_copy(3);
  EXPECT_EQ(plan(1).intents.size(), 0U);
}

TEST_F(warm_copy_planner, an_owner_is_charged_the_fees_of_a_copy_that_lands_for_30_days) {
  facts.prices.create_fee = token_amount{100};
  facts.prices.add_fee = token_amount{20};
  facts.prices.removal_fee = token_amount{3};
  save(warm::rent_budget{stored_content.owner, token_amount{2 * (copy_rent + 123) - 1}});
  EXPECT_TRUE(plan(2, 2).charges.empty());
  const auto made = plan();
  ASSERT_EQ(made.intents.size(), 1U);
  ASSERT_EQ(made.charges.size(), 1U);
  const auto used_at = [this](epoch at) {
    return warm::read_budget_usage(*store->snapshot(), facts.prices, at, true).value_or({}).used[stored_content.owner];
  };
  save(made.charges[0]);
  EXPECT_EQ(used_at(now), token_amount{});
  auto copy = made.intents[0];
  save(copy);
  EXPECT_EQ(used_at(now), token_amount{copy_rent + 123});
  copy.state = deal_state::failed;
  save(copy);
  EXPECT_EQ(used_at(now), token_amount{});
  copy.state = deal_state::expired;
  copy.warm.data_set = 1;
  save(copy);
  apply(warm::delete_charges(*store->snapshot(), {}, now));
  apply(warm::delete_charges(*store->snapshot(), owner_id{"an"}, warm::never));
  EXPECT_EQ(used_at(now), token_amount{123});
  EXPECT_EQ(used_at(now + warm::fee_window), token_amount{});
  apply(warm::delete_charges(*store->snapshot(), stored_content.owner, warm::never));
  EXPECT_EQ(used_at(now), token_amount{});
}

TEST_F(warm_copy_planner, a_further_set_counts_for_its_owners_unless_one_has_no_budget) {
  save(warm::rent_budget{stored_content.owner, token_amount{3 * copy_rent + set_rent - 1}});
  EXPECT_EQ(plan(3).intents.size(), 2U);
  for (std::uint8_t number = 1; number <= 3; ++number) {
    save(set_at(number));
    add_copy(number);
  }
  const auto used = [this] {
    return warm::read_budget_usage(*store->snapshot(), facts.prices, now, true).value_or({}).used[stored_content.owner];
  };
  EXPECT_EQ(used(), token_amount{3 * copy_rent + set_rent});
  add_content("b", 2);
  EXPECT_EQ(used(), token_amount{3 * copy_rent / 2});
}

TEST_F(warm_copy_planner, a_repacked_piece_passes_the_budgets_with_as_many_copies_as_it_had) {
  save(warm::rent_budget{warm::node_budget_key, {}});
  save(warm::rent_budget{stored_content.owner, {}});
  const auto repacked = std::exchange(held, piece_number(2));
  add_copy(1);
  save(placement{stored_content.id, old_part, 1, held.cid, 0, 0, 1000, stored_content.cid});
  held = repacked;
  EXPECT_EQ(plan().intents.size(), 1U);
  add_content("new", 2, "ann");
  EXPECT_EQ(plan().intents.size(), 0U);
}

TEST_F(warm_copy_planner, a_released_copy_is_bought_again_and_a_lost_one_is_repaired) {
  save(warm::rent_budget{stored_content.owner, {}});
  auto released = add_copy(1), lost = add_copy(2);
  released.state = deal_state::expired;
  released.problem.code = errc::cancelled;
  released.end = now;
  lost.written_off = true;
  save(released);
  save(lost);
  EXPECT_EQ(plan(2, 2).intents.size(), 1U);
}

TEST_F(warm_copy_planner, the_funds_must_also_cover_the_copies_on_their_way) {
  facts.account.available = token_amount{(copy_rent + set_rent) * 3 / 2};
  EXPECT_EQ(plan().intents.size(), 1U);
  EXPECT_EQ(plan().shortage.code, errc::insufficient_funds);
  add_copy(3, deal_state::proposed);
  EXPECT_EQ(plan(1).intents.size(), 0U);
}

TEST_F(warm_copy_planner, nothing_is_planned_in_debt_or_without_an_allowance) {
  facts.account.top_up_by = now - 1;
  EXPECT_EQ(plan().intents.size(), 0U);
  facts.account.top_up_by = no_epoch;
  facts.account.rent_allowance = {};
  EXPECT_EQ(plan().intents.size(), 0U);
}

TEST_F(warm_copy_planner, a_piece_is_indexed_only_while_all_its_contents_are_public) {
  held.providers.ipfs_indexing = true;
  EXPECT_FALSE(plan(1).new_sets.at(0).indexed);
  save(public_root{stored_content.cid, stored_content.owner, stored_content.id});
  EXPECT_TRUE(plan(1).new_sets.at(0).indexed);
  add_content("private", 2);
  EXPECT_FALSE(plan(1).new_sets.at(0).indexed);
}

} // namespace
} // namespace weir::test
