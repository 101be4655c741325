#include "actors/ipfs/read_ahead.hpp"

#include "storage/hash/block_cid.hpp"

#include <gtest/gtest.h>
#include <set>

namespace weir::test {
namespace {

std::vector<cid> numbered_links(const std::string& prefix, int count) {
  std::vector<cid> links;
  links.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i)
    links.push_back(*cid_of({}, as_bytes(prefix + std::to_string(i))));
  return links;
}

TEST(read_ahead, requests_each_leaf_of_a_file_once_before_it_is_read_and_within_the_window) {
  constexpr std::size_t leaf_size = 1 << 20;
  read_ahead plan;
  std::set<cid> requested;
  std::size_t misses = 0;
  const auto read = [&](const cid& id, std::size_t size, const std::vector<cid>& links) {
    misses += requested.erase(id) == 0 ? 1 : 0;
    for (const auto& next : plan.on_read(id, size, links))
      EXPECT_TRUE(requested.insert(next).second);
  };
  const auto inner = numbered_links("inner", 3);
  read(numbered_links("root", 1)[0], 100, inner);
  for (const auto& node : inner) {
    const auto leaves = numbered_links(node.text(), 100);
    read(node, 5000, leaves);
    for (const auto& leaf : leaves) {
      read(leaf, leaf_size, {});
      EXPECT_LE(requested.size(), read_ahead::window_bytes / leaf_size + 1);
    }
  }
  EXPECT_EQ(misses, 5U); // the root, and the first two blocks of each level
  EXPECT_TRUE(requested.empty());
}

TEST(read_ahead, requests_nothing_beside_a_path_and_only_the_entries_of_a_listing) {
  read_ahead plan;
  const auto top = numbered_links("top", 50), entries = numbered_links("entry", 50);
  EXPECT_TRUE(plan.on_read(numbered_links("root", 1)[0], 100, top).empty());
  EXPECT_TRUE(plan.on_read(top[7], 100, entries).empty());
  std::vector<cid> requested;
  for (const auto& entry : entries)
    for (const auto& next : plan.on_read(entry, 100, numbered_links(entry.text(), 10)))
      requested.push_back(next);
  EXPECT_EQ(requested, std::vector(entries.begin() + 2, entries.end()));
}

} // namespace
} // namespace weir::test
