// The piece that contents have left stays maintained until their new one is as safe, and no longer.
#include "actors/model/lifecycle/piece_move.hpp"

#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/invariants/invariants.hpp"
#include "actors/model/providers/approval.hpp"
#include "actors/model/verdict/explain.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/service/directory.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <algorithm>

namespace weir::test {
namespace {

struct moving_contents : domain_fixture {
  content kept;
  deal old;

  /// Leaves `kept` alone in a piece of 2 MiB with three deals.
  void make_sparse_piece(std::uint64_t min_piece, std::size_t kept_size = 20'000) {
    options.pieces.follow_asks = options.pieces.approve_padding = true;
    add_providers(8);
    for (auto& [id, p] : providers->all)
      p.min_piece = min_piece;
    start();
    live(2);
    kept = upload("kept", random_bytes(kept_size), {}, 3);
    const auto gone = upload("gone", random_bytes(900'000), {}, 3);
    ASSERT_TRUE(close_global());
    settle();
    old = all<deal>().at(0);
    ASSERT_EQ(old.padded_size, 2U << 20);
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, gone.id}));
    live(1);
  }

  void come_to(epoch_delta before_end) {
    pass(old.end - before_end - chain->head);
    live(3);
  }

  /// The new piece is mostly padding.
  void start_blocked_move() {
    make_sparse_piece(1 << 20);
    come_to(options.deals.renew_before);
    ASSERT_TRUE(close_global());
    live(2);
    ASSERT_EQ(get<piece>(new_piece()).problem.code, errc::needs_approval);
  }

  content_places places() const { return *places_of(*records->snapshot(), kept.id); }
  cid new_piece() const { return places().parts.at(0).piece; }
  std::vector<deal> deals_of(const cid& id) const { return *deals_of_piece(*records->snapshot(), id); }
  bool is_safe() const { return explain(*records->snapshot(), kept.id, chain->head)->safe; }

  void apply(result<transaction_builder> t) {
    ASSERT_TRUE(t);
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t->take()));
  }

  void expect_renewed_and_then_replaced() {
    come_to(options.deals.renew_before - options.deals.start_delay);
    settle();
    EXPECT_TRUE(is_safe());
    come_to(-epochs_per_day);
    EXPECT_EQ(tally(deals_of(old.piece)).active, 3U);
    EXPECT_TRUE(is_safe());
    EXPECT_EQ(get<piece>(new_piece()).problem.code, errc::needs_approval);

    apply(approve_piece(*records->snapshot(), new_piece()));
    settle();
    EXPECT_TRUE(is_safe());
    EXPECT_FALSE(places().old);
    EXPECT_EQ(get<piece>(old.piece).state, piece_state::retired);
  }
};

TEST_F(moving_contents, stay_if_the_new_piece_would_be_as_large) {
  make_sparse_piece(2 << 20);
  come_to(options.deals.renew_before);
  EXPECT_EQ(new_piece(), old.piece);
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 3U);
}

TEST_F(moving_contents, stay_if_the_old_piece_would_have_to_be_renewed_too) {
  make_sparse_piece(256);
  come_to(options.deals.renew_before / 2);
  EXPECT_EQ(new_piece(), old.piece);
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 3U);
}

TEST_F(moving_contents, keep_the_old_piece_renewed_while_the_new_one_waits_for_approval) {
  start_blocked_move();
  EXPECT_TRUE(is_safe());
  crash();
  start();
  expect_renewed_and_then_replaced();
}

TEST_F(moving_contents, keep_the_old_piece_renewed_while_they_wait_in_a_bucket) {
  options.buckets.max_age = options.deals.duration;
  make_sparse_piece(256);
  come_to(options.deals.renew_before);
  come_to(options.deals.renew_before / 2 + 10);
  EXPECT_TRUE(events(event_kind::deal_renewed).empty());
  come_to(options.deals.renew_before / 2);
  EXPECT_TRUE(places().parts.empty());
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 3U);
}

TEST_F(moving_contents, bring_back_a_piece_that_an_older_version_has_retired) {
  start_blocked_move();
  fell();
  std::filesystem::remove(piece_path(providers->piece_folder, old.piece));
  {
    const auto earlier = *records::record_store::open(dir / "records");
    const auto before = *earlier->snapshot()->get<piece>(old.piece);
    auto after = before.value;
    after.state = piece_state::retired;
    after.local = false;
    ASSERT_TRUE(earlier->commit(transaction_builder{}.update(before, after).take(), unix_ms{wall}));
  }
  start();
  expect_renewed_and_then_replaced();
}

TEST_F(moving_contents, keep_the_old_piece_repaired_but_buy_it_no_further_copy) {
  start_blocked_move();
  come_to(options.deals.renew_before - options.deals.start_delay);
  settle();
  come_to(-epochs_per_day);
  const auto before = *records->snapshot()->get<content>(kept.id);
  auto after = before.value;
  after.copies = 5;
  apply(std::move(transaction_builder{}.update(before, after).say(event_kind::content_changed, kept.id.value)));
  slash_one();
  settle();
  EXPECT_EQ(deal_states()[deal_state::slashed], 1);
  EXPECT_EQ(tally(deals_of(old.piece)).good, 3U);
  EXPECT_EQ(tally(deals_of(old.piece)).active, 3U);
}

TEST_F(moving_contents, pay_for_the_old_piece_and_forbid_its_retirement) {
  start_blocked_move();
  const auto state = records->snapshot();
  const auto shares = budgets::piece_shares::load(*state, old.piece, {}, false);
  EXPECT_EQ(shares->divide(token_amount{100}, 1)[kept.owner], token_amount{100});
  const auto before = *state->get<piece>(old.piece);
  auto after = before.value;
  after.state = piece_state::retired;
  auto t = transaction_builder{}.update(before, after).take();
  EXPECT_TRUE(check_invariants(*state, t, unix_ms{wall})->has_value());
}

TEST_F(moving_contents, keep_the_old_piece_until_the_new_one_is_as_well_checked) {
  make_sparse_piece(256);
  const auto record_checks = [this](const cid& id) {
    transaction_builder t;
    for (auto d : deals_of(id)) {
      d.checked_at = chain->head;
      d.check_problem = {};
      d.failed_ranges.clear();
      t.update(*records->snapshot()->get<deal>(d.uuid), d);
    }
    apply(std::move(t));
    domain_tree.directory->publish({notification::kind::check_passed, id});
  };
  record_checks(old.piece);
  come_to(options.deals.renew_before);
  ASSERT_TRUE(close_global());
  for (auto& [id, p] : providers->all)
    p.hides = true;
  settle();
  ASSERT_EQ(get<piece>(new_piece()).state, piece_state::placed);
  EXPECT_TRUE(places().old);
  for (auto& [id, p] : providers->all)
    p.hides = false;
  record_checks(new_piece());
  live(1);
  EXPECT_EQ(get<piece>(old.piece).state, piece_state::retired);
}

TEST_F(moving_contents, of_several_pieces_move_in_one_transaction) {
  make_sparse_piece(256);
  const auto other = upload("other", random_bytes(30'000), {}, 3);
  ASSERT_TRUE(close_global());
  settle();
  const auto second = get<placement>({other.id, 0}).piece;
  apply(requeue_contents(*records->snapshot(), {kept.id, other.id}));
  live(2);
  EXPECT_EQ(get<piece>(second).state, piece_state::placed);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<placement>({other.id, 0}).piece, new_piece());
  EXPECT_EQ(get<piece>(old.piece).state, piece_state::retired);
  EXPECT_EQ(get<piece>(second).state, piece_state::retired);
}

TEST_F(moving_contents, have_the_old_piece_renewed_while_their_deletion_is_held) {
  make_sparse_piece(256);
  apply(requeue_contents(*records->snapshot(), {kept.id}));
  live(1);
  held_deletion held{.owner = kept.owner, .time = unix_ms{INT64_MAX}}; // so that it never counts
  held.removed.entry.collection = collection_id{"photos"};
  held.removed.entry.content = kept.id;
  const held_deletion_content index{kept.id, records::table_of<held_deletion>::encoded_key(held)};
  apply(std::move(transaction_builder{}.put(held).put(index)));
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, kept.id}));
  restart();
  live(2);
  ASSERT_EQ(get<piece>(old.piece).state, piece_state::retired);
  come_to(options.deals.renew_before);
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 3U);
}

TEST(peak_copies_of_a_piece, count_a_renewal_or_a_replacement_once) {
  const auto active_from = [](std::uint64_t provider, std::int64_t from, const char* replaces = "") {
    deal d;
    d.uuid = deal_uuid{std::to_string(provider)};
    d.provider = address::from_id(provider);
    d.replaces = deal_uuid{replaces};
    reach(d, deal_state::active, epoch{from}, {});
    return d;
  };
  std::vector deals{active_from(1, 10), active_from(2, 12), active_from(3, 50), active_from(4, 90, "1"), deal{}};
  reach(deals[1], deal_state::slashed, epoch{40}, {});
  EXPECT_EQ(peak_copies(deals), 2U);
  deals.push_back(active_from(5, 95));
  EXPECT_EQ(peak_copies(deals), 3U);

  std::vector terminated{active_from(1, 10), active_from(2, 12)};
  terminated[0].written_off = true;
  EXPECT_EQ(peak_copies(terminated), 2U);
}

} // namespace
} // namespace weir::test
