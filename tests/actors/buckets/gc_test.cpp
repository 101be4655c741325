// Three months of failing, and what they may cost: never a copy that is left.
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct collector : domain_fixture {
  void SetUp() override {
    options.deals.start_delay = 3 * epochs_per_day;
    add_providers(6);
    start();
  }
  content place(const bytes& data) {
    auto c = upload("kept", data);
    EXPECT_TRUE(close_global());
    settle();
    EXPECT_EQ(get<content>(c.id).state, content_state::active);
    return c;
  }
  fs::path only_file() const { return providers->piece_folder / (all<piece>().at(0).cid.text() + ".piece"); }
  /// The first provider loses its sector, and takes nothing any more.
  fake_provider& lose_one() {
    auto lost = all<deal>().at(0);
    auto& p = providers->all[lost.provider];
    p.refuse_with = "closed for repairs";
    chain->slash(get<deal>(lost.uuid).id);
    pass(1);
    pass(chain->finality + 1);
    live(3);
    return p;
  }
  void switch_providers(bool is_on) {
    for (auto& [id, p] : providers->all)
      p.offline = !is_on;
  }
  void pass_days(int days) {
    for (int i = 0; i < days; ++i)
      pass(epochs_per_day);
  }
  /// Until all six are active again: who failed is avoided for up to a month.
  void recover() {
    for (int i = 0; i < 35 && deal_states()[deal_state::active] < 6; ++i) {
      pass_days(1);
      settle();
    }
  }
};

TEST_F(collector, one_missing_copy_for_three_months_costs_nothing) {
  auto data = random_bytes(300'000);
  auto c = place(data);
  auto& p = lose_one();
  EXPECT_EQ(get<content>(c.id).state, content_state::degraded);
  pass_days(96);
  EXPECT_EQ(get<content>(c.id).state, content_state::degraded);
  EXPECT_TRUE(get<content>(c.id).local);
  EXPECT_TRUE(fs::exists(only_file()));
  EXPECT_EQ(*read_all(c.id, read_from::local), data);
  p.refuse_with.clear();
  recover();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(good_providers().size(), 6u);
}

TEST_F(collector, what_never_had_all_its_copies_is_kept_while_it_has_one) {
  for (auto& [id, p] : providers->all)
    if (id != providers->all.begin()->first)
      p.refuse_with = "not now";
  auto c = upload("once", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(deal_states()[deal_state::active], 1);
  pass_days(96);
  EXPECT_EQ(get<content>(c.id).state, content_state::packed);
  EXPECT_TRUE(get<content>(c.id).local);
}

TEST_F(collector, the_last_copy_stays_when_nobody_ever_took_it) {
  for (auto& [id, p] : providers->all)
    p.offline = true;
  auto data = random_bytes(100'000);
  auto c = upload("alone", data);
  ASSERT_TRUE(close_global());
  settle();
  pass_days(96);
  EXPECT_EQ(get<content>(c.id).state, content_state::failed);
  EXPECT_TRUE(get<content>(c.id).local);
  restart();
  EXPECT_TRUE(fs::exists(only_file()));
  EXPECT_EQ(*read_all(c.id, read_from::local), data);
}

TEST_F(collector, time_in_which_the_node_was_off_does_not_count) {
  switch_providers(false);
  auto c = upload("waiting", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  pass_days(2);
  ASSERT_NE(get<content>(c.id).failing_since, no_epoch);
  fell();
  chain->head = chain->head + 100 * epochs_per_day;
  start();
  pass_days(80);
  pass(100 * epochs_per_day); // as after a suspend
  EXPECT_EQ(get<content>(c.id).state, content_state::packed);
  pass_days(10);
  EXPECT_EQ(get<content>(c.id).state, content_state::failed);
}

TEST_F(collector, a_failed_content_gets_its_copies_when_providers_are_back) {
  switch_providers(false);
  auto c = upload("late", random_bytes(100'000));
  ASSERT_TRUE(close_global());
  pass_days(96);
  ASSERT_EQ(get<content>(c.id).state, content_state::failed);
  const auto before = *records->snapshot()->get<piece>(all<piece>().at(0).cid);
  auto retired = before.value; // as older versions left it
  retired.state = piece_state::retired;
  ASSERT_TRUE(records->commit(transaction_builder{}.update(before, retired).take(), unix_ms{wall}));
  restart();
  pass_days(2);
  EXPECT_EQ(get<content>(c.id).state, content_state::failed);
  switch_providers(true);
  recover();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(events(event_kind::content_failed).size(), 1u);
}

TEST_F(collector, a_failed_content_is_packed_again_for_providers_that_take_only_smaller_pieces) {
  options.pieces.follow_asks = true;
  restart();
  switch_providers(false);
  const auto first = upload("first", random_bytes(300'000)), second = upload("second", random_bytes(300'000));
  ASSERT_TRUE(close_global());
  pass_days(96);
  ASSERT_EQ(get<content>(first.id).state, content_state::failed);
  for (auto& [id, p] : providers->all)
    p.max_piece = all<piece>().at(0).padded_size / 2;
  switch_providers(true);
  recover();
  EXPECT_EQ(get<content>(first.id).state, content_state::active);
  EXPECT_EQ(get<content>(second.id).state, content_state::active);
}

TEST_F(collector, a_lost_content_joins_the_piece_that_has_its_bytes) {
  auto lost = place(random_bytes(100'000)); // as a recovery leaves a duplicate that was not packed yet
  lost.id = content_id{"lost"};
  lost.state = content_state::failed;
  lost.local = false;
  lost.lost = true;
  ASSERT_TRUE(records->commit(transaction_builder{}.create(lost).take(), unix_ms{wall}));
  restart();
  pass_days(1);
  EXPECT_EQ(get<content>(lost.id).state, content_state::active);
  EXPECT_FALSE(get<content>(lost.id).lost);
  EXPECT_EQ(all<deal>().size(), 6u);
}

/// As older versions left it: given up and dropped here, while five providers have it.
TEST_F(collector, what_failed_although_providers_keep_it_is_taken_up_again) {
  auto data = random_bytes(200'000);
  auto c = place(data);
  lose_one().refuse_with.clear();
  records::transaction_builder t;
  auto before = *records->snapshot()->get<content>(c.id);
  auto failed = before.value;
  failed.state = content_state::failed;
  failed.local = false;
  t.update(before, failed);
  auto p = *records->snapshot()->get<piece>(all<piece>().at(0).cid);
  auto retired = p.value;
  retired.state = piece_state::retired;
  retired.local = false;
  t.update(p, retired);
  ASSERT_TRUE(records->commit(std::move(t).take(), unix_ms{wall}));
  restart();
  recover();
  EXPECT_EQ(get<content>(c.id).state, content_state::active);
  EXPECT_EQ(good_providers().size(), 6u);
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, c.id}));
  EXPECT_EQ(*read_all(c.id, read_from::local), data);
}

} // namespace
} // namespace weir::test
