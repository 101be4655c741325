// Which data sets are drained, where their copies go, and when the old ones are given up.
#include "actors/filecoin/warm/stray_sets.hpp"

#include "actors/filecoin/warm/retention.hpp"
#include "actors/health/conditions/blocked_work.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

/// The sets 1 and 2 have most pieces. The one piece of the fixture is in the sets 1 and 3.
struct warm_stray_sets : warm_fixture {
  warm::planning_facts facts;
  std::uint8_t drawn = 0;

  void SetUp() override {
    warm_fixture::SetUp();
    add_content("a", 2);
    for (std::uint8_t number = 1; number <= 3; ++number) {
      provider made;
      made.id = made.owner = warm_address(number);
      made.kind = deal_kind::warm;
      made.reachable = true;
      save(made);
      change_set(number, [number](warm::set_record& set) { set.pieces = number == 3 ? 1 : 10; });
    }
    add_copy(1);
    add_copy(3);
    facts.now = facts.account.read_at = now;
    facts.account.payer = warm_address(100);
    facts.account.available = facts.account.rent_allowance = facts.account.lockup_allowance = token_amount{1ULL << 60};
    facts.prices.per_set_month = token_amount{1000};
    facts.prices.add_fee = token_amount{100};
    facts.prices.lockup_epochs = warm::epochs_per_month;
    facts.world = {[] { return unix_ms{1}; }, [this] { return "moved" + std::to_string(++drawn); }};
  }

  template <class Change>
  void change_set(std::uint8_t number, Change change) {
    const auto known = store->snapshot()->get<warm::set_record>(set_at(number).id);
    auto set = known ? known->value : set_at(number);
    change(set);
    save(set);
  }

  std::vector<deal> plan() const {
    const auto moves = warm::plan_drain(*store->snapshot(), facts);
    EXPECT_TRUE(moves);
    return moves.value_or({});
  }

  /// Applies the gate, and returns the sets that still have a copy.
  std::string sets_after_release() {
    surplus_copies outcome;
    apply(warm::release_copies(env(), *store->snapshot(), held.cid, {}, outcome));
    std::string sets;
    for (const auto& d : store->snapshot()->list<deal>().value_or({}))
      sets += is_good(d.value.state) ? d.value.warm.set : "";
    return sets;
  }
};

TEST_F(warm_stray_sets, the_old_copy_goes_once_its_successor_is_verified) {
  const auto moves = plan();
  ASSERT_EQ(moves.size(), 1U);
  auto successor = moves[0];
  EXPECT_EQ(successor.warm.set, "02");
  apply(warm::intend_successor(*store->snapshot(), successor));
  EXPECT_TRUE(plan().empty());
  for (const auto state : {deal_state::activated, deal_state::active}) {
    successor.state = state;
    save(successor);
    EXPECT_EQ(sets_after_release(), "010302");
  }
  change_set(3, [](warm::set_record& set) { set.pieces = 20; }); // the order of the sets may change meanwhile
  successor.checked_at = successor.warm.proven_at = now;
  save(successor);
  EXPECT_EQ(sets_after_release(), "0102");
}

TEST_F(warm_stray_sets, nothing_moves_if_the_fees_exceed_a_year_of_the_saving) {
  facts.prices.add_fee = token_amount{12'000};
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, a_set_is_a_condition_while_it_is_neither_needed_nor_drained) {
  const auto listed = [this] {
    const auto found = health::find_stray_sets(*store->snapshot(), now);
    std::string ids;
    for (const auto& each : *found)
      ids += each.id;
    return ids;
  };
  EXPECT_EQ(listed(), "warm-account:stray-set-3");
  held.copies = 3;
  save(held);
  EXPECT_EQ(listed(), "");
  held.copies = 2;
  save(held);
  apply(warm::intend_successor(*store->snapshot(), plan().at(0)));
  EXPECT_EQ(listed(), "");
}

TEST_F(warm_stray_sets, nothing_moves_without_free_funds) {
  facts.account.available = {};
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, a_private_piece_moves_into_no_indexed_set) {
  change_set(2, [](warm::set_record& set) { set.indexed = true; });
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, nothing_moves_to_a_provider_that_has_missed_a_proof_or_is_excluded) {
  change_set(2, [this](warm::set_record& set) { set.unproven_since = now; });
  EXPECT_TRUE(plan().empty());
  change_set(2, [](warm::set_record& set) { set.unproven_since = no_epoch; });
  held.providers.excluded = {warm_address(2)};
  save(held);
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, nothing_moves_back_to_a_provider_that_has_returned_wrong_bytes_of_the_piece) {
  auto removed = add_copy(2, deal_state::expired);
  removed.written_off = true;
  removed.check_problem = {errc::unreachable, "down"};
  save(removed);
  EXPECT_EQ(plan().size(), 1U);
  removed.check_problem = {errc::corrupt, "wrong bytes"};
  save(removed);
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, a_set_stays_whole_if_one_of_its_pieces_needs_it) {
  held = piece_number(2);
  held.copies = 3;
  save(held);
  for (const std::uint8_t number : {std::uint8_t{1}, std::uint8_t{2}, std::uint8_t{3}}) {
    auto copy = load<deal>(deal_uuid{"copy1"});
    copy.uuid = deal_uuid{"other" + std::to_string(number)};
    copy.piece = held.cid;
    copy.provider = warm_address(number);
    copy.warm.set = set_at(number).id;
    save(copy);
  }
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, a_set_that_is_still_in_use_is_not_drained) {
  auto recent = load<deal>(deal_uuid{"copy3"});
  recent.created_at = now - epochs_per_day;
  save(recent);
  EXPECT_TRUE(plan().empty());
}

TEST_F(warm_stray_sets, new_copies_go_to_the_fullest_sets) {
  change_set(3, [](warm::set_record& set) { set.pieces = 20; });
  change_set(1, [](warm::set_record& set) { set.pieces = 1; });
  const warm::plan_copies request{piece_number(2), {}, {held.cid, held.padded_size, 2, {}, false, {.warm = true}}};
  save(request.what);
  std::set<std::string> sets;
  for (const auto& intent : warm::make_plan(*store->snapshot(), request, facts).value_or({}).intents)
    sets.insert(intent.warm.set);
  EXPECT_EQ(sets, (std::set<std::string>{"02", "03"}));
}

} // namespace
} // namespace weir::test
