#include "actors/disk/move_completion.hpp"
#include "actors/model/contents/old_place.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

/// A content that has moved from `old` into `held`, which has one of its two copies.
struct warm_move : warm_fixture {
  piece old = piece_number(2);
  moved_contents moved;

  void SetUp() override {
    warm_fixture::SetUp();
    const auto c = add_content("a", 2);
    save(old);
    save(placement{c.id, old_part, 1, old.cid, 0, 0, 1000, c.cid});
    add_copy(1);
    moved = {.contents = {c.id}, .replacements = {held.cid}, .as_of = store->snapshot()->at()};
  }

  transaction_builder finish() const {
    auto built = finish_moves(env(), *store->snapshot(), old.cid, moved);
    EXPECT_TRUE(built);
    return built ? *std::move(built) : transaction_builder{};
  }
};

TEST_F(warm_move, ends_only_when_every_new_copy_is_verified_and_recoverable) {
  EXPECT_TRUE(finish().empty());
  auto unchecked = add_copy(2), terminated = unchecked, checked_earlier = unchecked;
  checked_earlier.checked_at = now - epochs_per_day / 8;
  unchecked.checked_at = no_epoch;
  terminated.end = now + epochs_per_day;
  for (const auto& second : {unchecked, terminated, checked_earlier}) {
    save(second);
    EXPECT_TRUE(finish().empty());
  }
  add_copy(2);
  moved.unrecoverable = {held.cid};
  EXPECT_TRUE(finish().empty());
  moved.unrecoverable.clear();
  apply(finish());
  EXPECT_FALSE(places_of(*store->snapshot(), moved.contents[0])->old);
  EXPECT_EQ(load<piece>(old.cid).state, piece_state::retired);
}

TEST_F(warm_move, conflicts_with_the_loss_of_a_new_copy) {
  auto second = add_copy(2);
  auto t = finish();
  second.written_off = true;
  save(second);
  EXPECT_EQ(commit(t.take()), errc::conflict);
}

} // namespace
} // namespace weir::test
