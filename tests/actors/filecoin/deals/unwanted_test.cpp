// A provider was silent when it was proposed a deal, and by the time that it answers nobody wants the deal any more.
#include "tests/actors/ffs/ffs_fixture.hpp"

namespace weir::test {
namespace {

struct unwanted_deals : ffs_fixture {
  void silent(bool yes) {
    for (auto& [id, p] : providers->all)
      p.loses_proposals = yes;
  }
  void expect_nothing_was_bought() {
    EXPECT_TRUE(providers->taken().empty()) << "a provider was sent it";
    EXPECT_EQ(deal_states()[deal_state::intended], 0) << "the money for it stays reserved";
    for (auto& p : all<provider>())
      EXPECT_EQ(p.deals_failed, 0u) << "a provider was blamed";
  }
};

TEST_F(unwanted_deals, a_cancelled_job_is_not_paid_for_when_its_provider_answers_again) {
  silent(true);
  auto job = push(a, stage(a, random_bytes(100'000)), both(3));
  live(2);
  ASSERT_EQ(deal_states()[deal_state::intended], 3);
  ASSERT_TRUE(ask<ffs::job>(gate_of(a), ffs::cancel_job{a, *job}));
  silent(false);
  live(5);
  expect_nothing_was_bought();
}

TEST_F(unwanted_deals, a_cancelled_job_is_not_paid_for_after_a_restart) {
  silent(true);
  auto job = push(a, stage(a, random_bytes(100'000)), both(3));
  live(2);
  ASSERT_EQ(deal_states()[deal_state::intended], 3);
  ASSERT_TRUE(ask<ffs::job>(gate_of(a), ffs::cancel_job{a, *job}));
  crash();
  silent(false);
  start();
  live(5);
  expect_nothing_was_bought();
}

TEST_F(unwanted_deals, a_removed_content_gives_back_its_money_and_its_room_after_a_restart) {
  silent(true);
  auto c = upload("gone", random_bytes(100'000), {}, 2);
  ASSERT_TRUE(close_global());
  live(2);
  ASSERT_EQ(deal_states()[deal_state::intended], 2);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  crash();
  silent(false);
  start();
  live(5);
  expect_nothing_was_bought();
  EXPECT_TRUE(std::filesystem::is_empty(providers->piece_folder));
}

TEST_F(unwanted_deals, what_a_provider_took_before_the_restart_is_followed) {
  for (auto& [id, p] : providers->all)
    p.loses_answers = true;
  auto c = upload("gone", random_bytes(100'000), {}, 2);
  ASSERT_TRUE(close_global());
  pass(2); // no time for the question whether it arrived
  ASSERT_EQ(providers->taken().size(), 2u);
  ASSERT_EQ(deal_states()[deal_state::intended], 2);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  crash();
  start();
  live(2);
  EXPECT_EQ(deal_states()[deal_state::proposed], 2);
  expect_no_duplicates();
}

} // namespace
} // namespace weir::test
