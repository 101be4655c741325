// A piece of which hardly anything is wanted is not renewed: what is left of it is packed anew.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <algorithm>

namespace weir::test {
namespace {

struct leftovers : domain_fixture {
  bytes data = random_bytes(200'000);
  content kept, gone;
  deal old;

  /// Both in one piece with six deals, then one is removed.
  void pack_and_remove(std::size_t size) {
    add_providers(8);
    start();
    kept = upload("kept", data);
    gone = upload("gone", random_bytes(size));
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_EQ(all<piece>().size(), 1u);
    old = all<deal>().at(0);
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, gone.id}));
    live(1);
  }
  void come_to_the_renewal() {
    pass(old.end - options.deals.renew_before - chain->head);
    live(2);
  }
  content_places places() const { return *places_of(*records->snapshot(), kept.id); }
  bool is_safe() const {
    auto told = explain(*records->snapshot(), kept.id, chain->head);
    return get<content>(kept.id).state == content_state::active && told && told->safe;
  }
};

TEST_F(leftovers, are_packed_anew_and_safe_by_their_old_deals_until_the_new_ones_are_active) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  EXPECT_TRUE(events(event_kind::deal_renewed).empty());
  EXPECT_TRUE(places().parts.empty());
  EXPECT_TRUE(is_safe()) << "in a bucket";
  EXPECT_EQ(get<piece>(old.piece).state, piece_state::placed);
  EXPECT_EQ(deal_states()[deal_state::active], 6) << "until the new ones are there";
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);

  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(places().old->piece, old.piece);
  EXPECT_TRUE(is_safe()) << "proposed";
  settle();
  EXPECT_FALSE(places().old);
  EXPECT_EQ(get<piece>(old.piece).state, piece_state::retired);
  EXPECT_TRUE(events(event_kind::deal_renewed).empty());
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
  std::uint64_t least = UINT64_MAX;
  for (auto& p : all<piece>())
    least = std::min(least, p.padded_size);
  EXPECT_LT(least, old.padded_size);
  pass(old.end - chain->head + 10);
  live(3);
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
  EXPECT_EQ(*read_all(kept.id, read_from::provider), data);
}

TEST_F(leftovers, that_are_added_again_while_their_new_deals_are_made_are_paid_for_once) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  upload("fresh", random_bytes(300'000));
  ASSERT_TRUE(close_global());
  run();
  const auto pieces = all<piece>().size();
  auto again = upload("again", data);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(all<piece>().size(), pieces) << "it lies in the new piece";
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(*read_all(again.id, read_from::provider), data);
}

TEST_F(leftovers, miss_a_copy_when_an_old_deal_fails_before_the_new_ones_are_active) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  slash_one();
  EXPECT_EQ(get<content>(kept.id).state, content_state::degraded) << "in a bucket";
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(get<content>(kept.id).state, content_state::degraded);
  settle();
  EXPECT_TRUE(is_safe());
}

TEST_F(leftovers, miss_a_copy_when_an_old_deal_fails_after_they_were_packed_and_a_restart) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  ASSERT_TRUE(close_global());
  run();
  restart();
  ASSERT_TRUE(is_safe());
  for (auto& d : all<deal>())
    if (d.piece == old.piece && d.state == deal_state::active)
      chain->slash(d.id);
  pass(1);
  pass(chain->finality + 1);
  live(1);
  EXPECT_EQ(get<content>(kept.id).state, content_state::degraded);
  settle();
  EXPECT_FALSE(places().old);
  EXPECT_TRUE(is_safe());
}

TEST_F(leftovers, whose_new_piece_is_lost_before_anybody_has_it_are_packed_again_out_of_the_old_one) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  for (auto& [id, p] : providers->all)
    p.refuse_with = "later";
  ASSERT_TRUE(close_global());
  run();
  auto lost = places().parts.at(0).piece;
  fell();
  std::filesystem::remove(providers->piece_folder / (lost.text() + ".piece"));
  start();
  live(30);
  EXPECT_TRUE(places().parts.empty()) << "it waits for another one";
  EXPECT_TRUE(is_safe());
  for (auto& [id, p] : providers->all)
    p.refuse_with.clear();
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_TRUE(is_safe());
  EXPECT_FALSE(places().old);
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(leftovers, that_are_removed_while_they_wait_leave_their_bucket) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  auto waits = get<content>(kept.id);
  EXPECT_EQ(ask<content>(domain_tree.content, offload_content{{}, kept.id}).error().code, errc::precondition);
  EXPECT_EQ(get<bucket>(waits.bucket).count, 1u);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, kept.id}));
  EXPECT_EQ(get<bucket>(waits.bucket).count, 0u);
  EXPECT_FALSE(close_global()) << "it is empty";
  settle();
  EXPECT_EQ(all<piece>().size(), 1u);
}

TEST_F(leftovers, that_are_lost_here_before_anybody_new_has_them_come_from_the_old_deals) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  ASSERT_TRUE(places().parts.empty());
  fell();
  std::filesystem::remove_all(dir / "blocks");
  std::filesystem::remove(providers->piece_folder / (old.piece.text() + ".piece"));
  start();
  ASSERT_TRUE(close_global());
  live(3);
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, kept.id}));
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(leftovers, whose_new_piece_is_lost_while_its_deals_are_proposed_are_brought_back_from_the_old_one) {
  pack_and_remove(900'000);
  come_to_the_renewal();
  ASSERT_TRUE(close_global());
  live(2);
  ASSERT_EQ(deal_states()[deal_state::proposed], 6);
  auto lost = places().parts.at(0).piece;
  fell();
  std::filesystem::remove(providers->piece_folder / (lost.text() + ".piece"));
  start();
  ASSERT_FALSE(get<content>(kept.id).local);
  auto back = ask<content>(domain_tree.content, restore_content{{}, kept.id});
  ASSERT_TRUE(back) << to_string(back.error());
  EXPECT_TRUE(back->local);
  run();
  restart();
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);

  pass(options.deals.start_delay + 10); // nobody publishes them
  live(30);
  for (const auto& d : all<deal>())
    EXPECT_FALSE(d.piece == lost && is_good(d.state));
  EXPECT_TRUE(is_safe());
  pass(250); // the providers are asked again
  ASSERT_TRUE(close_global()) << "it waits for another piece";
  settle();
  EXPECT_TRUE(is_safe());
  EXPECT_FALSE(places().old);
  EXPECT_FALSE(std::filesystem::exists(providers->piece_folder / (old.piece.text() + ".piece")));
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
}

TEST_F(leftovers, of_which_there_is_enough_are_renewed_with_their_piece) {
  pack_and_remove(300'000);
  come_to_the_renewal();
  EXPECT_EQ(events(event_kind::deal_renewed).size(), 6u);
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
}

TEST_F(leftovers, that_are_not_here_are_fetched_back_for_it_and_let_go_again) {
  pack_and_remove(900'000);
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, kept.id}));
  run();
  ASSERT_FALSE(blocks->has(kept.cid));
  come_to_the_renewal();
  live(2);
  EXPECT_TRUE(events(event_kind::deal_renewed).empty());
  EXPECT_TRUE(places().parts.empty());
  options.checks.scheduled = true; // the new piece's file stays until its deals have passed a check
  restart();
  EXPECT_EQ(*read_all(kept.id, read_from::local), data);
  ASSERT_TRUE(close_global());
  settle();
  live(2);
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
  EXPECT_FALSE(get<content>(kept.id).local);
  EXPECT_FALSE(blocks->has(kept.cid));
  EXPECT_EQ(*read_all(kept.id, read_from::provider), data);
}

TEST_F(leftovers, that_their_owner_wants_here_again_meanwhile_stay) {
  pack_and_remove(900'000);
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, kept.id}));
  come_to_the_renewal();
  live(2);
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, kept.id}));
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(kept.id).state, content_state::active);
  EXPECT_TRUE(blocks->has(kept.cid));
}

TEST_F(leftovers, of_a_split_content_are_renewed_whole_and_that_is_said) {
  options.pieces.max_piece = 8 << 20;
  add_providers(8);
  start();
  kept = upload("kept", random_bytes(8 << 20));
  gone = upload("gone", random_bytes(4'000'000));
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(all<piece>().size(), 2u);
  auto dead = [&] {
    auto said = explain(*records->snapshot(), kept.id, chain->head)->sentences;
    return std::ranges::count_if(said, [](auto& s) { return s.find("whole piece is renewed") != s.npos; });
  };
  EXPECT_EQ(dead(), 0);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, gone.id}));
  live(1);
  EXPECT_EQ(dead(), 1);
}

} // namespace
} // namespace weir::test
