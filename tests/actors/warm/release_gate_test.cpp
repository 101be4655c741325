#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "tests/actors/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

/// An offloaded content with two copies, whose piece file is still here.
struct local_release : warm_fixture {
  content offloaded;

  void SetUp() override {
    warm_fixture::SetUp();
    offloaded = add_content("a", 2);
    offloaded.local = false;
    save(offloaded);
    add_copy(1);
  }

  release_decision ask(const domain& d, bool forced = false) const {
    return release_gate(d, *store->snapshot()).piece_file(held.cid, {}, forced).value_or({});
  }
};

TEST_F(local_release, a_file_goes_only_when_enough_copies_were_verified_recently) {
  EXPECT_FALSE(ask(env()).permit);
  auto second = add_copy(2);
  second.checked_at = now - 15 * epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  ASSERT_EQ(held_back->list().size(), 1);
  EXPECT_EQ(held_back->list()[0].subject, held.cid.text());
  add_copy(2);
  EXPECT_TRUE(ask(env()).permit);
  EXPECT_TRUE(held_back->list().empty());
}

TEST_F(local_release, deals_are_no_evidence_before_the_first_head) {
  add_copy(2);
  const domain starting{.held = held_back};
  EXPECT_FALSE(ask(starting).permit);
  EXPECT_FALSE(ask(starting).held_because.empty());
}

TEST_F(local_release, deals_that_are_due_for_renewal_are_not_enough_even_with_force) {
  auto second = add_copy(2);
  second.end = now + epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_FALSE(ask(env(), true).permit);
}

TEST_F(local_release, force_replaces_the_retrieval_check) {
  auto second = add_copy(2);
  second.check_problem.code = errc::unreachable;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_TRUE(ask(env(), true).permit);
}

TEST_F(local_release, a_file_without_a_record_goes_only_if_this_node_has_built_it) {
  const auto d = env();
  const auto unknown = piece_number(2).cid;
  EXPECT_FALSE(release_gate(d, *store->snapshot()).piece_file(unknown, {})->permit);
  EXPECT_TRUE(release_gate(d, *store->snapshot()).piece_file(unknown, {}, false, true)->permit);
}

} // namespace
} // namespace weir::test
