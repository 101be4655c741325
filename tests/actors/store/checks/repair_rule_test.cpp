// Bytes whose providers stop serving them get readable copies again, from any source that has them.
#include "actors/model/checks/copy_health.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "actors/recovery/runs/readable_copies.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

struct unreadable_copies : domain_fixture {
  bytes data = random_bytes(100'000);
  content kept;

  /// A piece of two contents, with two copies.
  void SetUp() override {
    options.checks.scheduled = true;
    add_providers(10);
    start();
    upload("neighbour", random_bytes(50'000), {}, 2);
    kept = store("kept", data);
  }
  content store(const std::string& name, const bytes& file) {
    auto c = upload(name, file, {}, 2);
    EXPECT_TRUE(close_global());
    settle();
    return c;
  }
  void days(int count) {
    for (int i = 0; i < count; ++i) {
      pass(epochs_per_day);
      settle();
    }
  }
  void hide_at_holders() {
    for (const auto& d : all<deal>())
      providers->all.at(d.provider).hides = true;
  }
  void offload_all() {
    for (const auto& c : all<content>()) {
      const auto offloaded = ask<content>(domain_tree.content, offload_content{{}, c.id});
      ASSERT_TRUE(offloaded) << offloaded.error().message;
    }
    ASSERT_FALSE(all<piece>().at(0).local);
  }
  bool is_safe(const content& c) const {
    const auto now = get<content>(c.id);
    return now.state == content_state::active && !now.at_risk;
  }
  bool needs_source(const content& c) const { return *repair::needs_source(*records->snapshot(), get<content>(c.id)); }
  bool may_need_sources(std::uint64_t max_sets) const {
    return *repair::may_need_sources(*records->snapshot(), kept.owner, max_sets);
  }
};

TEST_F(unreadable_copies, are_replaced_in_one_round_when_no_holder_serves) {
  hide_at_holders();
  days(6);
  EXPECT_EQ(all<deal>().size(), 2u);
  days(3);
  EXPECT_EQ(all<deal>().size(), 4u);
  EXPECT_TRUE(is_safe(kept));
  EXPECT_TRUE(is_safe(store("new", random_bytes(100'000)))) << "new data avoids the providers that serve nothing";
}

TEST_F(unreadable_copies, wait_for_no_earlier_replacement_when_no_holder_serves) {
  providers->all.at(all<deal>().at(0).provider).hides = true;
  days(10);
  ASSERT_EQ(all<deal>().size(), 3u);
  days(8); // the replacement has served for over a week
  hide_at_holders();
  days(10);
  EXPECT_EQ(all<deal>().size(), 5u);
  EXPECT_TRUE(is_safe(kept));
}

TEST_F(unreadable_copies, are_replaced_before_the_next_round_if_the_operator_approves) {
  const auto approve = [this] {
    return approve_replacements(*records->snapshot(), all<piece>().at(0).cid, chain->head);
  };
  const auto first = all<deal>();
  providers->all.at(first.at(0).provider).hides = true;
  days(10);
  const auto needless = approve();
  EXPECT_TRUE(!needless && needless.error().code == errc::precondition);
  providers->all.at(first.at(1).provider).hides = true;
  days(10);
  ASSERT_EQ(all<deal>().size(), 3u);
  auto approval = approve();
  ASSERT_TRUE(approval && !approval->empty());
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, approval->take()));
  settle();
  EXPECT_EQ(all<deal>().size(), 4u);
}

TEST_F(unreadable_copies, are_replaced_twice_if_no_replacement_can_be_read) {
  for (auto& [id, p] : providers->all)
    p.hides = true;
  days(10);
  EXPECT_EQ(all<deal>().size(), 4u);
  days(90);
  EXPECT_EQ(all<deal>().size(), 6u);
  EXPECT_EQ(all<deal>().back().alert.code, errc::needs_approval);
}

TEST_F(unreadable_copies, are_said_to_be_replaced_only_when_they_are) {
  const auto state_of_one = [this](std::uint32_t wanted) -> std::string {
    const auto state = records->snapshot();
    recovery::copy_counter copies{*state, copy_stage::active, no_epoch};
    return recovery::state_of_missing_copies(*copies.of_content(kept.id), 1, wanted);
  };
  EXPECT_EQ(state_of_one(3), "being made");
  providers->all.at(all<deal>().at(0).provider).hides = true;
  days(4);
  EXPECT_EQ(state_of_one(2), "unavailable");
  for (int day = 0; day < 7 && all<deal>().size() == 2; ++day) {
    pass(epochs_per_day);
    live(3);
  }
  EXPECT_EQ(state_of_one(2), "being replaced");
}

TEST_F(unreadable_copies, need_no_approval_once_their_piece_is_retired) {
  const auto asks_for_approval = [](const deal& d) { return d.alert.code == errc::needs_approval; };
  for (auto& [id, p] : providers->all)
    p.hides = true;
  days(100);
  ASSERT_TRUE(std::ranges::any_of(all<deal>(), asks_for_approval));
  for (const auto& c : all<content>())
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  days(2);
  ASSERT_EQ(all<piece>().at(0).state, piece_state::retired);
  EXPECT_TRUE(std::ranges::none_of(all<deal>(), asks_for_approval));
  EXPECT_EQ(all<deal>().size(), 6u);
}

TEST_F(unreadable_copies, are_replaced_again_and_again_if_the_replacements_have_served) {
  for (int round = 0; round < 3; ++round) {
    hide_at_holders();
    days(35);
  }
  EXPECT_EQ(all<deal>().size(), 8u);
  EXPECT_TRUE(is_safe(kept));
}

TEST_F(unreadable_copies, are_not_joined_by_a_new_upload_which_heals_the_old_one) {
  offload_all();
  hide_at_holders();
  days(3);
  EXPECT_FALSE(needs_source(kept));
  EXPECT_FALSE(may_need_sources(2));
  EXPECT_TRUE(may_need_sources(0)) << "a set that was not examined may need its source";
  days(6);
  EXPECT_TRUE(needs_source(kept));
  EXPECT_TRUE(may_need_sources(2));
  EXPECT_TRUE(is_safe(store("again", data)));
  EXPECT_TRUE(is_safe(kept));
  EXPECT_FALSE(needs_source(kept));
}

TEST_F(unreadable_copies, are_left_by_a_duplicate_that_has_its_own_blocks) {
  offload_all();
  const auto duplicate = store("duplicate", data);
  ASSERT_EQ(all<piece>().size(), 1u);
  hide_at_holders();
  days(14);
  EXPECT_TRUE(is_safe(duplicate));
  EXPECT_TRUE(is_safe(kept));
  EXPECT_EQ(*read_all(kept.id, read_from::provider), data);
}

TEST_F(unreadable_copies, are_left_later_for_an_early_upload_that_spans_pieces) {
  options.pieces.max_piece = 2 << 20;
  restart();
  const auto film = random_bytes(5'000'000);
  const auto old = store("film", film);
  days(2); // its pieces get their deals one after another
  offload_all();
  hide_at_holders();
  days(3);
  options.pieces.max_piece = 4 << 20; // so that the new pieces are other ones
  restart();
  const auto again = store("again", film);
  ASSERT_GT(get<placement>({again.id, 0}).parts, 1u);
  EXPECT_FALSE(is_safe(old));
  days(8);
  EXPECT_TRUE(is_safe(old));
  EXPECT_EQ(*read_all(old.id, read_from::provider), film);
}

TEST_F(unreadable_copies, are_trusted_during_an_outage_of_our_own) {
  offload_all();
  for (auto& [id, p] : providers->all)
    p.offline = true;
  days(20);
  EXPECT_FALSE(needs_source(kept));
  store("duplicate", data);
  EXPECT_EQ(all<piece>().size(), 1u);
  EXPECT_EQ(all<deal>().size(), 2u);
}

} // namespace
} // namespace weir::test
