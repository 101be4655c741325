// The same bytes are added again: while they are safe, and after all copies of them were lost.
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

struct added_again : domain_fixture {
  bytes data = random_bytes(300'000);
  content lost;

  void SetUp() override {
    add_providers(12);
    start();
    lost = upload("lost", data);
  }
  void lose_all_copies() {
    ASSERT_TRUE(close_global());
    settle();
    for (auto& c : all<content>())
      ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
    run();
    for (auto& d : all<deal>())
      chain->slash(d.id);
    pass(1);
    pass(chain->finality + 1);
    live(2);
    ASSERT_EQ(get<content>(lost.id).state, content_state::degraded);
  }
  void add_again() {
    auto again = upload("again", data);
    ASSERT_TRUE(close_global());
    settle();
    EXPECT_EQ(get<content>(again.id).state, content_state::active);
    EXPECT_EQ(get<content>(lost.id).state, content_state::active);
    EXPECT_TRUE(explain(*records->snapshot(), lost.id, chain->head)->safe);
    EXPECT_EQ(*read_all(lost.id, read_from::provider), data);
    EXPECT_EQ(deal_states()[deal_state::active], 6) << "paid for once";
  }
};

TEST_F(added_again, what_was_alone_in_its_piece_lives_again) {
  lose_all_copies();
  add_again();
}

TEST_F(added_again, what_was_not_alone_lives_again) {
  auto other = upload("other", random_bytes(200'000));
  lose_all_copies();
  add_again();
  EXPECT_EQ(get<content>(other.id).state, content_state::degraded);
  EXPECT_NE(explain(*records->snapshot(), other.id, chain->head)->next.find("cannot recover the content"),
            std::string::npos);
}

TEST_F(added_again, what_is_safe_is_not_paid_for_twice) {
  ASSERT_TRUE(close_global());
  settle();
  auto again = upload("again", data);
  auto fresh = upload("new", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(get<content>(fresh.id).state, content_state::active);
  ASSERT_EQ(all<piece>().size(), 2u);
  for (auto& p : all<piece>())
    EXPECT_LE(p.padded_size, 512u << 10) << "each content lies in one of them";
  EXPECT_EQ(deal_states()[deal_state::active], 12);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, lost.id}));
  run();
  live(2);
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(*read_all(again.id, read_from::local), data);
  EXPECT_EQ(*read_all(again.id, read_from::provider), data);
}

TEST_F(added_again, what_is_only_with_providers_is_not_paid_for_twice) {
  auto other = upload("other", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  for (auto& c : {lost, other})
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  auto again = upload("again", data);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(all<piece>().size(), 1u);
  EXPECT_FALSE(all<piece>()[0].local);
  EXPECT_EQ(all<deal>().size(), 6u);
  EXPECT_EQ(get<content>(again.id).state, content_state::active);

  fell();
  std::filesystem::remove_all(dir / "records" / "local"); // who needs which block
  start();
  ASSERT_TRUE(ask<garbage>(domain_tree.keeper, collect_garbage{}));
  EXPECT_EQ(*read_all(again.id, read_from::local), data);
  slash_one();
  settle();
  EXPECT_EQ(deal_states()[deal_state::active], 6) << "repaired out of the piece";
  restart();
  EXPECT_EQ(*read_all(again.id, read_from::local), data);
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, again.id}));
  run();
  EXPECT_FALSE(blocks->has(again.cid));
  EXPECT_EQ(*read_all(again.id, read_from::provider), data);
}

TEST_F(added_again, what_was_removed_before_is_not_paid_for_twice) {
  auto other = upload("other", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  auto replace = [&](content& c) {
    ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
    live(2);
    c = upload("again", data, {}, 2);
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_EQ(all<piece>().size(), 1u);
    EXPECT_EQ(all<deal>().size(), 6u);
    EXPECT_EQ(get<content>(c.id).state, content_state::active);
    EXPECT_EQ(all<piece>()[0].state, piece_state::placed);
  };
  replace(lost);
  EXPECT_TRUE(all<piece>()[0].local);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, other.id}));
  replace(lost);
  EXPECT_FALSE(all<piece>()[0].local) << "nobody needed it for a while";
  EXPECT_EQ(all<piece>()[0].copies, 2u);
  restart();
  EXPECT_EQ(*read_all(lost.id, read_from::local), data);
  EXPECT_EQ(*read_all(lost.id, read_from::provider), data);
}

TEST_F(added_again, it_is_packed_when_more_copies_of_it_are_promised_than_its_offloaded_piece_has) {
  upload("other", random_bytes(200'000));
  ASSERT_TRUE(close_global());
  settle();
  for (auto& c : all<content>())
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  auto again = upload("again", data, {}, 7);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(all<piece>().size(), 2u);
}

TEST_F(added_again, it_is_packed_when_that_is_cheaper_than_more_deals_of_a_large_piece) {
  upload("large", random_bytes(4'000'000));
  ASSERT_TRUE(close_global());
  settle();
  auto again = upload("again", data, {}, 9);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(deal_states()[deal_state::active], 6 + 9);
}

} // namespace
} // namespace weir::test
