// Which warm copies are removed, and above all which are not.
#include "actors/filecoin/warm/retention.hpp"

#include "actors/model/contents/old_place.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

#include <functional>

namespace weir::test {
namespace {

struct warm_retention : warm_fixture {
  surplus_copies outcome;
  local_copy intact = local_copy::none;

  result<transaction_builder> plan(bool carries_catalog = false) {
    return warm::release_copies(env(), *store->snapshot(), held.cid, {carries_catalog, intact}, outcome);
  }

  /// Applies the rule, and returns the numbers of the providers whose deals still count.
  std::string kept(bool carries_catalog = false) {
    apply(plan(carries_catalog));
    std::string numbers;
    for (const auto& d : store->snapshot()->list<deal>().value_or({}))
      numbers += is_good(d.value.state) ? d.value.uuid.value.substr(4) : "";
    return numbers;
  }

  /// As the roll-up does it once no content of the shared promise wants copies.
  void drop_promise(piece_state state, bool is_local = true) {
    held.copies = 0;
    held.state = state;
    held.local = is_local;
    save(held);
  }

  void remove_content(content c) {
    c.state = content_state::removed;
    save(c);
  }
};

TEST_F(warm_retention, the_newest_surplus_copy_is_removed_and_stays_rented_until_the_chain_shows_it) {
  add_content("a", 2);
  add_copy(1);
  add_copy(2);
  EXPECT_EQ(kept(), "12");
  const auto surplus = add_copy(3);
  EXPECT_EQ(kept(), "12");
  EXPECT_TRUE(load<deal>(surplus.uuid).warm.rented);
}

TEST_F(warm_retention, a_copy_with_any_defect_stands_in_for_no_other) {
  add_content("a", 2);
  add_copy(1);
  auto replaced = add_copy(2);
  replaced.written_off = true;
  save(replaced);
  const std::vector<std::function<void(deal&)>> defects{
      [](deal& d) { d.state = deal_state::activated; },
      [](deal& d) { d.checked_at = no_epoch; },
      [this](deal& d) { d.checked_at = now - 15 * epochs_per_day; },
      [this](deal& d) { d.checked_at = now - epochs_per_day / 8; },
      [this](deal& d) { d.warm.proven_at = now - 3 * epochs_per_day; },
      [](deal& d) { d.check_problem.code = errc::unreachable; },
      [](deal& d) { d.faulty_since = epoch{1}; },
      [](deal& d) { d.warm.unpaid = true; },
      [](deal& d) { d.written_off = true; },
      [](deal& d) { d.same_operator_as = warm_address(1); },
      [](deal& d) { d.provider = warm_address(1); },
  };
  for (std::size_t i = 0; i < defects.size(); ++i) {
    auto successor = add_copy(3);
    defects[i](successor);
    save(successor);
    ASSERT_EQ(kept(), "123") << "defect " << i;
  }
  add_copy(3);
  EXPECT_EQ(kept(), "13");
}

TEST_F(warm_retention, a_surplus_copy_stays_if_a_new_check_shows_that_another_has_stopped_serving) {
  add_content("a", 2);
  const auto first = add_copy(1), second = add_copy(2), third = add_copy(3);
  now = now + epochs_per_day / 8;
  EXPECT_EQ(kept(), "123");
  check(first);
  check(second, {errc::unreachable, "It does not answer."});
  check(third);
  EXPECT_EQ(kept(), "13");
}

TEST_F(warm_retention, a_dead_piece_with_a_part_of_the_catalog_stays_until_the_newer_part_is_confirmed) {
  const auto dead = held;
  held = piece_number(2);
  save(held);
  const warm_evidence evidence{.catalog_replacements = {held.cid}};
  const auto newer = add_copy(3);
  held = dead;
  remove_content(add_content("a", 2));
  add_copy(1);
  drop_promise(piece_state::retired);
  now = now + epochs_per_day / 8;
  EXPECT_TRUE(warm::release_copies(env(), *store->snapshot(), held.cid, evidence, outcome)->empty());
  check(newer);
  EXPECT_FALSE(warm::release_copies(env(), *store->snapshot(), held.cid, evidence, outcome)->empty());
}

TEST_F(warm_retention, a_removal_conflicts_with_a_change_of_a_copy_that_stays) {
  add_content("a", 2);
  auto first = add_copy(1);
  add_copy(2);
  add_copy(3);
  auto planned = plan();
  ASSERT_TRUE(planned && !outcome.permits.empty());
  first.faulty_since = now;
  save(first);
  EXPECT_EQ(commit(planned->take()), errc::conflict);
}

TEST_F(warm_retention, copies_go_only_with_the_last_content_and_not_with_a_needed_catalog) {
  const auto first = add_content("a", 2), second = add_content("b", 2);
  add_copy(1);
  add_copy(2);
  remove_content(first);
  EXPECT_EQ(kept(), "12");
  remove_content(second);
  EXPECT_EQ(kept(), "12") << "the piece is not retired yet";
  drop_promise(piece_state::retired);
  EXPECT_EQ(kept(true), "12");
  EXPECT_TRUE(outcome.is_waiting);
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, a_content_that_is_being_repacked_keeps_its_old_copies) {
  const auto moved = add_content("a", 2);
  add_copy(1);
  add_copy(2);
  auto old = load<placement>({moved.id, 0});
  apply(std::move(transaction_builder{}.erase(old)));
  old.part = old_part;
  save(old);
  drop_promise(piece_state::retired);
  EXPECT_EQ(kept(), "12");
  apply(std::move(transaction_builder{}.erase(old)));
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, a_content_that_a_recovery_found_keeps_its_copies_after_it_is_restored) {
  const auto found = add_content("a", 0);
  add_copy(1);
  add_copy(2);
  drop_promise(piece_state::placed);
  EXPECT_EQ(kept(), "12");
  remove_content(found);
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, an_ffs_content_without_cold_storage_keeps_copies_that_are_its_only_ones) {
  auto tenants = add_content("a", 0, "ffs/one");
  tenants.local = false;
  save(tenants);
  add_copy(1);
  drop_promise(piece_state::placed, false);
  EXPECT_EQ(kept(), "1");
  tenants.local = true;
  save(tenants);
  EXPECT_EQ(kept(), "1") << "a flag is no copy until it was read";
  EXPECT_TRUE(outcome.needs_local_copy);
  EXPECT_EQ(held_back->list().size(), 1);
  drop_promise(piece_state::placed);
  intact = local_copy::file;
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, a_file_that_was_released_after_it_was_read_replaces_no_copy) {
  auto car = add_content("a", 0);
  car.terms = {.own = true};
  car.local = false;
  save(car);
  add_copy(1, deal_state::active, car.id);
  drop_promise(piece_state::placed, false);
  intact = local_copy::file;
  EXPECT_EQ(kept(), "1");
  EXPECT_TRUE(outcome.is_waiting);
  intact = local_copy::source;
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, a_car_that_its_replication_leaves_out_keeps_its_copies) {
  auto car = add_content("a", 0);
  car.terms = {.own = true, .round = "replication:one"};
  save(car);
  add_copy(1, deal_state::active, car.id);
  drop_promise(piece_state::placed);
  intact = local_copy::file;
  EXPECT_EQ(kept(), "1");
  car.terms = {.own = true}; // the replication was removed
  save(car);
  EXPECT_EQ(kept(), "");
}

TEST_F(warm_retention, the_last_copy_stays_for_another_tenant_that_has_none_of_its_own) {
  const auto leaving = add_content("a", 1, "ffs/one");
  auto staying = add_content("b", 1, "ffs/two");
  staying.terms.own = true;
  staying.local = false;
  save(staying);
  add_copy(1, deal_state::active, leaving.id);
  remove_content(leaving);
  drop_promise(piece_state::placed, false);
  EXPECT_EQ(kept(), "1");
  add_copy(2, deal_state::active, staying.id);
  EXPECT_EQ(kept(), "2");
}

TEST_F(warm_retention, a_market_deal_near_its_end_stands_in_for_no_warm_copy) {
  add_content("a", 2);
  add_copy(1);
  add_copy(2);
  auto sealed = add_copy(3);
  sealed.kind = deal_kind::market;
  sealed.end = now + epochs_per_day;
  save(sealed);
  EXPECT_EQ(kept(), "123");
  sealed.end = now + 300 * epochs_per_day;
  save(sealed);
  EXPECT_EQ(kept(), "13");
}

TEST_F(warm_retention, the_piece_of_an_ended_deal_stays_rented_while_it_is_the_only_copy) {
  auto offloaded = add_content("a", 2);
  offloaded.local = held.local = false;
  save(offloaded);
  save(held);
  auto ended = add_copy(1);
  ended.state = deal_state::expired;
  save(ended);
  const auto d = env();
  EXPECT_FALSE(release_gate(d, *store->snapshot()).rented_piece(ended)->permit);
  EXPECT_FALSE(release_gate(d, *store->snapshot()).warm_set(set_at(1), {ended})->permit);
  auto other = add_copy(2);
  other.checked_at = now - epochs_per_day / 8;
  save(other);
  EXPECT_FALSE(release_gate(d, *store->snapshot()).rented_piece(ended)->permit);
  check(other);
  EXPECT_TRUE(release_gate(d, *store->snapshot()).rented_piece(ended)->permit);
  EXPECT_TRUE(release_gate(d, *store->snapshot()).warm_set(set_at(1), {ended})->permit);
  EXPECT_TRUE(held_back->list().empty());
}

} // namespace
} // namespace weir::test
