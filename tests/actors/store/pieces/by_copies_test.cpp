// One content that is promised many copies does not give them to all others in its bucket.
#include "actors/model/pieces/by_copies.hpp"
#include "actors/model/verdict/explain.hpp"
#include "actors/support/service/directory.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <algorithm>

namespace weir::test {
namespace {

struct packed_by_copies : testing::Test {
  void add(const std::string& name, std::uint64_t size, std::uint32_t number) {
    auto root = *cid_of({}, as_bytes(name));
    contents.push_back({content_id{name + "/" + std::to_string(contents.size())}, root, {{root, size}}});
    copies[contents.back().content] = number;
  }
  /// "ab c": two pieces at least.
  std::string packed(const piece_options& options = {}) const {
    std::string text;
    for (auto& together : by_copies(contents, copies, options)) {
      text += text.empty() ? "" : " ";
      for (auto& c : together)
        text += c.content.value.substr(0, 1);
    }
    return text;
  }
  std::vector<content_blocks> contents;
  std::map<content_id, std::uint32_t> copies;
};

constexpr std::uint64_t mib = 1 << 20;

TEST_F(packed_by_copies, a_small_one_with_many_copies_goes_alone) {
  add("a", 100 * mib, 6);
  add("b", 2 * mib, 8);
  add("c", 20 * mib, 6);
  EXPECT_EQ(packed(), "b ac");
}

TEST_F(packed_by_copies, where_the_least_piece_is_large_all_go_together) {
  add("a", 100 * mib, 6);
  add("b", 2 * mib, 8);
  EXPECT_EQ(packed({.min_piece = 128 * mib}), "ab");
}

TEST_F(packed_by_copies, what_would_save_little_is_not_worth_another_piece) {
  add("a", 100 * mib, 6);
  add("b", 100 * mib, 7);
  EXPECT_EQ(packed(), "ab");
}

TEST_F(packed_by_copies, the_same_bytes_go_to_whom_more_copies_were_promised) {
  add("a", 100 * mib, 2);
  add("b", 20 * mib, 2);
  add("b", 20 * mib, 8);
  EXPECT_EQ(packed(), "bb a");
}

struct buckets_with_copies : domain_fixture {};

TEST_F(buckets_with_copies, each_content_has_about_the_deals_that_it_was_promised) {
  add_providers(8);
  start();
  auto large = upload("large", random_bytes(900'000), {}, 2);
  auto dear = upload("dear", random_bytes(50'000), {}, 6);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(all<piece>().size(), 2u);
  for (auto& p : all<piece>())
    EXPECT_EQ(p.copies, p.root == large.cid ? 2u : 6u);
  EXPECT_EQ(deal_states()[deal_state::active], 8);
  EXPECT_EQ(get<content>(large.id).state, content_state::active);
  EXPECT_EQ(get<content>(dear.id).state, content_state::active);
}

TEST_F(buckets_with_copies, what_is_promised_more_later_does_not_give_it_to_its_whole_piece) {
  add_providers(9);
  start();
  auto large = upload("large", random_bytes(900'000)), dear = upload("dear", random_bytes(50'000));
  ASSERT_TRUE(close_global());
  settle();
  const auto together = all<piece>().at(0).cid;
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, dear.id}));
  ASSERT_TRUE(ask<content>(domain_tree.content, change_content{{}, dear.id, 8, {}}));
  live(3);
  EXPECT_EQ(all<deal>().size(), 6u) << "no further deals of the large piece";
  EXPECT_EQ(get<piece>(together).state, piece_state::placed);
  EXPECT_EQ(get<content>(large.id).state, content_state::active);
  EXPECT_EQ(get<content>(dear.id).state, content_state::degraded) << "it has six of eight";
  auto said = explain(*records->snapshot(), dear.id, chain->head);
  EXPECT_TRUE(std::ranges::any_of(said->sentences, [](auto& s) { return s.find("more copies") != s.npos; }));
  restart();
  ASSERT_TRUE(close_global());
  for (auto& [id, p] : providers->all)
    p.hides = true;
  settle();
  EXPECT_EQ(get<content>(dear.id).state, content_state::active);
  EXPECT_TRUE(get<content>(dear.id).local) << "the old deals have passed a check, and the new ones have not";
  for (auto& [id, p] : providers->all)
    p.hides = false;
  transaction_builder checks; // one fails, which leaves as many copies as the old piece has
  for (auto d : all<deal>()) {
    if (d.piece == together)
      continue;
    d.check_problem = checks.empty() ? problem{errc::timeout, "No answer."} : problem{};
    d.failed_ranges.clear();
    checks.update(*records->snapshot()->get<deal>(d.uuid), d);
  }
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, checks.take()));
  for (const auto& p : all<piece>())
    if (p.cid != together)
      domain_tree.directory->publish({notification::kind::check_passed, p.cid});
  live(1);
  EXPECT_FALSE(get<content>(dear.id).local);
  EXPECT_EQ(deal_states()[deal_state::active], 6 + 8);
  EXPECT_EQ(get<piece>(together).copies, 6u);
}

TEST_F(buckets_with_copies, what_is_most_of_its_piece_gives_it_more_deals) {
  add_providers(9);
  start();
  auto large = upload("large", random_bytes(900'000));
  upload("small", random_bytes(50'000));
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, change_content{{}, large.id, 8, {}}));
  settle();
  EXPECT_EQ(all<piece>().size(), 1u);
  EXPECT_EQ(deal_states()[deal_state::active], 8);
  EXPECT_EQ(get<content>(large.id).state, content_state::active);
}

} // namespace
} // namespace weir::test
