// A byte of a block changes on the disk before it is packed: what this process has read and checked, and what it has
// not.
#include "tests/actors/support/domain_fixture.hpp"

#include <algorithm>
#include <fstream>

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct packing : domain_fixture {
  content whole, damaged;
  bytes data = random_bytes(1'500'000);

  void SetUp() override {
    add_providers(6);
    start();
    whole = upload("whole", random_bytes(400'000));
    damaged = upload("damaged", data);
  }
  /// A byte behind each place where the store has `what`, loose or in a pack.
  int damage_behind(bytes_view what, std::size_t distance) const {
    int count = 0;
    for (auto& entry : fs::recursive_directory_iterator{dir / "blocks"}) {
      auto kind = entry.path().extension();
      auto here = kind == ".data" || kind == ".car" ? read_whole(entry.path()) : bytes{};
      auto at = std::search(here.begin(), here.end(), what.begin(), what.end());
      if (at == here.end())
        continue;
      auto place = static_cast<std::size_t>(at - here.begin()) + distance;
      std::fstream io{entry.path(), std::ios::in | std::ios::out | std::ios::binary};
      io.seekp(static_cast<std::streamoff>(place));
      io.put(static_cast<char>(~here.at(place)));
      ++count;
    }
    return count;
  }
  void expect_only_the_whole_one_is_packed() {
    ASSERT_TRUE(close_global());
    settle();
    EXPECT_EQ(get<content>(whole.id).state, content_state::active);
    EXPECT_EQ(get<content>(damaged.id).state, content_state::stored);
    EXPECT_EQ(get<content>(damaged.id).problem.code, errc::corrupt);
    for (auto& b : all<bucket>())
      EXPECT_FALSE(b.problem.any()) << b.problem.message;
    EXPECT_EQ(events(event_kind::store_damaged).size(), 1u);
  }
};

TEST_F(packing, seals_no_leaf_that_changed_before_it_was_read) {
  ASSERT_EQ(damage_behind(bytes_view{data}.first(64), 1000), 1);
  expect_only_the_whole_one_is_packed();
}

TEST_F(packing, seals_no_leaf_that_changed_since_it_was_checked) {
  ASSERT_EQ(*read_all(damaged.id, read_from::local), data);
  ASSERT_EQ(damage_behind(bytes_view{data}.first(64), 1000), 1);
  expect_only_the_whole_one_is_packed();
  auto again = upload("again", data);
  ASSERT_TRUE(close_global());
  settle();
  EXPECT_EQ(get<content>(again.id).state, content_state::active);
  EXPECT_EQ(*read_all(again.id, read_from::provider), data);
}

TEST_F(packing, follows_no_link_that_changed_since_it_was_checked) {
  ASSERT_EQ(*read_all(damaged.id, read_from::local), data);
  ASSERT_EQ(damage_behind(damaged.cid.digest(), 32 + 20), 1) << "the root is in a pack, behind its CID";
  expect_only_the_whole_one_is_packed();
}

} // namespace
} // namespace weir::test
