// A content that was added after another one with the same blocks has none of
// its own: what becomes of it when the piece of the other one is lost.
#include "actors/disk/store_report.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct shared_blocks : domain_fixture {
  bytes data = random_bytes(3 << 20), longer = data;
  content first, second;
  cid piece_id;

  /// The first is in six deals, the second not packed yet; then the file is lost.
  void SetUp() override {
    add_providers(6);
    start();
    first = upload("first", data);
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_EQ(get<content>(first.id).state, content_state::active);
    piece_id = all<piece>().at(0).cid;
    auto more = random_bytes(1000);
    longer.insert(longer.end(), more.begin(), more.end());
    second = upload("second", longer);
    fell();
    ASSERT_TRUE(fs::remove(providers->piece_folder / (piece_id.text() + ".piece")));
  }
  void reach_providers(bool can) {
    for (auto& [id, p] : providers->all)
      p.hides = !can;
  }
};

TEST_F(shared_blocks, come_back_from_providers_by_themselves) {
  start();
  live(5);
  EXPECT_EQ(*read_all(second.id, read_from::local), longer);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, first.id}));
  live(2);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(second.id).state, content_state::active);
  EXPECT_EQ(*read_all(second.id, read_from::local), longer);
}

TEST_F(shared_blocks, are_found_as_long_as_a_provider_has_them_whoever_removed_them) {
  reach_providers(false);
  start();
  live(5);
  ASSERT_FALSE(read_all(second.id, read_from::local));
  EXPECT_FALSE(ask<content>(domain_tree.content, restore_content{{}, second.id})) << "it is not whole, and says so";
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, first.id}));
  live(5);
  restart();
  live(2);
  reach_providers(true);
  EXPECT_EQ(*read_all(second.id, read_from::local_or_provider), longer);
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, second.id}));
  EXPECT_EQ(*read_all(second.id, read_from::local), longer);
}

TEST_F(shared_blocks, are_fetched_by_a_check_with_repair) {
  reach_providers(false);
  start();
  live(5);
  reach_providers(true);
  auto found = ask<store_report_ptr>(domain_tree.keeper, check_store{true});
  ASSERT_TRUE(found);
  EXPECT_FALSE((*found)->missing.empty());
  run();
  EXPECT_EQ(*read_all(second.id, read_from::local), longer);
}

TEST_F(shared_blocks, that_packing_misses_are_fetched_for_the_next_bucket) {
  reach_providers(false);
  start();
  live(5);
  reach_providers(true);
  ASSERT_TRUE(close_global());
  pass(epochs_per_day + 1); // what could not be packed waits for a day
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(second.id).state, content_state::active);
}

} // namespace
} // namespace weir::test
