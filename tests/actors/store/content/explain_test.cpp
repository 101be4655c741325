// What is said of a content fits together.
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

struct explained : domain_fixture {
  void SetUp() override {
    add_providers(2);
    start();
  }
  std::string words_of(const content& c) {
    auto found = explain(*records->snapshot(), c.id, chain->head);
    EXPECT_TRUE(found);
    std::string all;
    for (auto& s : found->sentences)
      all += s + "\n";
    return all + "Next: " + found->next;
  }
  static bool says(const std::string& words, std::string_view part) { return words.find(part) != words.npos; }
};

TEST_F(explained, a_content_of_which_no_copy_is_left) {
  auto c = upload("lost", random_bytes(10'000), {}, 2);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id}));
  run();
  for (auto& [id, p] : providers->all)
    p.hides = true;
  for (auto& d : all<deal>())
    chain->slash(d.id);
  pass(1);
  pass(chain->finality + 1);
  live(3);
  auto words = words_of(c);
  EXPECT_TRUE(says(words, "No copy of piece")) << words;
  EXPECT_FALSE(says(words, "must be found")) << words;
}

TEST_F(explained, a_safe_content_by_when_its_deals_have_to_be_renewed) {
  auto c = upload("safe", random_bytes(1000), {}, 2);
  ASSERT_TRUE(close_global());
  settle();
  auto found = explain(*records->snapshot(), c.id, chain->head);
  ASSERT_TRUE(found && found->safe);
  EXPECT_EQ(found->next_at, all<deal>().front().end);
  auto words = words_of(c);
  EXPECT_TRUE(says(words, "2 of 2 required deals active.")) << words;
}

TEST_F(explained, a_content_with_a_missing_block) {
  auto c = upload("holes", random_bytes(90'000));
  ASSERT_TRUE(blocks->remove(c.cid));
  ASSERT_TRUE(close_global());
  run();
  auto words = words_of(c);
  EXPECT_TRUE(says(words, "missing or damaged")) << words;
  EXPECT_FALSE(says(words, "is stored on this node")) << words;
}

TEST_F(explained, a_damaged_content_as_soon_as_the_damage_is_found_and_until_it_is_added_again) {
  auto data = random_bytes(90'000);
  auto c = upload("rotten", data);
  for (auto& entry : std::filesystem::recursive_directory_iterator{dir / "blocks"})
    if (entry.path().extension() == ".data") {
      std::fstream io{entry.path(), std::ios::in | std::ios::out | std::ios::binary};
      io.seekp(500);
      io.put(static_cast<char>(~data[500]));
    }
  ASSERT_TRUE(ask<store_report_ptr>(domain_tree.keeper, check_store{}));
  run();
  auto words = words_of(c);
  EXPECT_TRUE(says(words, "damaged")) << words;
  EXPECT_TRUE(says(words, "again if you still have it")) << words;
  restart();
  EXPECT_EQ(words_of(c), words);
  upload("again", data);
  words = words_of(c);
  EXPECT_FALSE(says(words, "damaged") || says(words, "again if you still have it")) << words;
}

TEST_F(explained, a_staged_content_waits_for_its_instance_not_for_a_bucket) {
  auto c = upload("staged", random_bytes(100));
  auto before = *records->snapshot()->get<content>(c.id);
  auto staged = before.value;
  staged.state = content_state::stored;
  staged.use = content_use::stage;
  records::transaction_builder t;
  t.update(before, staged);
  ASSERT_TRUE(records->commit(std::move(t).take(), unix_ms{wall}));
  auto words = words_of(c);
  EXPECT_TRUE(says(words, "instance")) << words;
  EXPECT_FALSE(says(words, "will be put in a bucket")) << words;
}

TEST_F(explained, a_node_that_packs_nothing_promises_nothing) {
  auto c = upload("here", random_bytes(100));
  EXPECT_TRUE(says(words_of(c), "The bucket is packed when"));
  auto found = explain(*records->snapshot(), c.id, chain->head, false);
  ASSERT_TRUE(found);
  EXPECT_TRUE(says(found->next, "--role both")) << found->next;
  EXPECT_EQ(found->next_at, no_epoch);
}

} // namespace
} // namespace weir::test
