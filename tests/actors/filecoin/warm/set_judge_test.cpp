// What the chain can show of a data set, and what its records become.
#include "actors/filecoin/warm/set_judge.hpp"

#include "actors/model/checks/copy_health.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

struct warm_set_judge : warm_fixture {
  warm::set_observation seen;
  warm::set_listing listing;

  void SetUp() override {
    warm_fixture::SetUp();
    save(set_at(1));
    save(warm::account_record{});
    seen = {.set = set_at(1).id, .now = now, .time = unix_ms{1}, .period = period, .window = 20, .data_set = 1};
    seen.is_final = true;
  }

  deal judged(const deal& d) {
    seen.listing = listing;
    apply(warm::judge_copies(*store->snapshot(), seen, {&d.uuid, 1}, {}));
    return load<deal>(d.uuid);
  }

  /// Returns whether a deal claims the listed piece afterwards.
  bool adopts(const piece& p) {
    const auto listed = warm::make_copy(p, set_at(1), {}, {}, now, {}).value_or({}).warm.piece;
    bool is_claimed = false;
    apply(warm::adopt_piece(*store->snapshot(), seen, {7, listed}, deal_uuid{"adopted"}, is_claimed));
    return is_claimed;
  }

  bool closes() {
    apply(warm::close_if_unused(*store->snapshot(), seen.set, now));
    return !load<warm::set_record>(seen.set).is_open();
  }
};

TEST_F(warm_set_judge, a_copy_is_active_only_after_finality_and_a_proof_that_covers_it) {
  const auto d = add_copy(1, deal_state::proposed);
  listing.pieces[7] = d.warm.piece;
  listing.proven_at = now;
  seen.landings[d.uuid] = {1, 7};
  EXPECT_EQ(judged(d).state, deal_state::published);
  seen.landings[d.uuid].is_final = true;
  EXPECT_EQ(judged(d).state, deal_state::activated);
  listing.proven_at = seen.now = now + period;
  EXPECT_EQ(judged(d).state, deal_state::activated) << "that period may have begun without the piece";
  listing.proven_at = seen.now = now + 2 * period;
  EXPECT_EQ(judged(d).state, deal_state::active);
}

TEST_F(warm_set_judge, a_proof_from_before_the_challenged_range_was_read_does_not_cover_a_copy) {
  const auto d = add_copy(1, deal_state::proposed);
  listing.pieces[7] = d.warm.piece;
  seen.landings[d.uuid] = {1, 7, true};
  judged(d);
  seen.challenged_up_to = 7;
  seen.challenged_at = now + period; // the chain has begun the next period, and the node has not seen that yet
  ASSERT_EQ(judged(d).state, deal_state::activated);
  seen.challenged_up_to.reset();
  listing.proven_at = seen.now = now + period;
  EXPECT_EQ(judged(d).state, deal_state::activated);
  listing.proven_at = seen.now = now + 2 * period;
  EXPECT_EQ(judged(d).state, deal_state::active);
}

TEST_F(warm_set_judge, a_reorganization_takes_a_copy_back_and_keeps_its_nonce) {
  const auto d = add_copy(1, deal_state::published);
  seen.landings[d.uuid] = {};
  const auto after = judged(d);
  EXPECT_EQ(after.state, deal_state::proposed);
  EXPECT_FALSE(after.warm.rented);
  EXPECT_EQ(after.warm.nonce, d.warm.nonce);
}

TEST_F(warm_set_judge, a_missing_proof_is_a_fault_until_the_next_one) {
  const auto d = add_copy(1);
  listing.pieces[0] = d.warm.piece;
  listing.unproven_since = now;
  EXPECT_EQ(judged(d).faulty_since, now);
  listing.unproven_since = no_epoch;
  EXPECT_EQ(judged(d).faulty_since, no_epoch);
}

TEST_F(warm_set_judge, a_proof_is_stored_once_and_dates_only_the_copies_that_it_covers) {
  const auto d = add_copy(1);
  const auto prove = [&] {
    listing.proven_at = seen.now = seen.now + period;
    judged(d);
    apply(warm::record_proof(*store->snapshot(), seen));
    return store->snapshot()->get<deal>(d.uuid).value_or({});
  };
  listing.pieces[0] = d.warm.piece;
  const auto first = prove(), second = prove();
  EXPECT_EQ(first.value.warm.proven_at, now + period);
  EXPECT_EQ(second.value.warm.proven_at, now + 2 * period);
  EXPECT_EQ(second.rev, first.rev);
  listing.pieces.clear();
  EXPECT_EQ(prove().value.warm.proven_at, now + 2 * period);
  listing.vanished = {d.uuid};
  EXPECT_EQ(prove().value.warm.proven_at, now + 2 * period);
}

TEST_F(warm_set_judge, only_a_check_with_a_new_result_writes_the_deal) {
  const auto d = add_copy(1);
  const auto check = [&](epoch_delta days, const problem& outcome) {
    check_round round{held.cid, {}, now + days * epochs_per_day};
    round.results[d.uuid].retrieval = outcome;
    apply(record_checks(*store->snapshot(), round, {}));
    const auto after = store->snapshot()->get<deal>(d.uuid).value_or({});
    EXPECT_EQ(after.value.checked_at, round.now);
    return after.rev;
  };
  const auto unshared = check(1, {});
  const auto written = check(2, {});
  EXPECT_NE(written, unshared) << "there is no record of the proof";
  listing.proven_at = now;
  seen.listing = listing;
  apply(warm::record_proof(*store->snapshot(), seen));
  EXPECT_EQ(check(3, {}), written);
  const auto failed = check(4, {errc::timeout, "No answer."});
  EXPECT_NE(failed, written);
  EXPECT_NE(check(5, {}), failed);
}

TEST_F(warm_set_judge, a_piece_that_has_left_its_set_is_faulty_at_once_and_lost_when_that_is_final) {
  const auto d = add_copy(1);
  EXPECT_EQ(judged(d).faulty_since, now);
  EXPECT_EQ(judged(d).state, deal_state::active);
  listing.vanished.insert(d.uuid);
  EXPECT_EQ(judged(d).state, deal_state::slashed);
}

TEST_F(warm_set_judge, an_end_that_is_not_confirmed_yet_neither_cures_an_unpaid_copy_nor_lets_it_count) {
  auto d = add_copy(1);
  d.warm.unpaid = true;
  save(d);
  listing.pieces[0] = d.warm.piece;
  listing.is_end_pending = true;
  const auto pending = judged(d);
  EXPECT_TRUE(pending.warm.unpaid && !pending.written_off);
  EXPECT_TRUE(grade(pending).has(doubt::missing));
  listing.is_end_pending = false;
  const auto taken_back = judged(d);
  EXPECT_FALSE(taken_back.warm.unpaid || grade(taken_back).has(doubt::missing));
}

TEST_F(warm_set_judge, a_notice_writes_the_copy_off_and_the_end_expires_it) {
  const auto d = add_copy(1);
  listing.pieces[0] = d.warm.piece;
  listing.end = now + 1000;
  const auto noticed = judged(d);
  EXPECT_TRUE(noticed.written_off && noticed.state == deal_state::active);
  seen.now = listing.end;
  EXPECT_EQ(judged(d).state, deal_state::expired);
}

TEST_F(warm_set_judge, a_copy_that_lands_after_it_was_given_up_counts_again) {
  const auto late = add_copy(1, deal_state::failed);
  EXPECT_TRUE(adopts(held));
  const auto after = load<deal>(late.uuid);
  EXPECT_EQ(after.state, deal_state::published);
  EXPECT_EQ(after.warm.piece_id, 7U);
  EXPECT_FALSE(store->snapshot()->get<deal>(deal_uuid{"adopted"}));
}

TEST_F(warm_set_judge, a_listed_piece_gets_a_deal_only_if_the_records_want_it) {
  EXPECT_FALSE(adopts(piece_number(2)));
  held.state = piece_state::retired;
  save(held);
  EXPECT_FALSE(adopts(held)) << "with a deal it would be removed";
  held.state = piece_state::built;
  save(held);
  EXPECT_TRUE(adopts(held));
  EXPECT_EQ(load<deal>(deal_uuid{"adopted"}).piece, held.cid);
}

TEST_F(warm_set_judge, a_set_is_not_closed_with_an_unknown_piece_or_a_copy_on_its_way) {
  seen.listing = listing;
  apply(warm::judge_set(*store->snapshot(), seen, 1));
  EXPECT_FALSE(closes());
  apply(warm::judge_set(*store->snapshot(), seen, 0));
  add_copy(1, deal_state::intended);
  EXPECT_FALSE(closes());
  add_copy(1, deal_state::failed);
  EXPECT_TRUE(closes());
}

} // namespace
} // namespace weir::test
