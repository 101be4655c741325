// Folders are listed page by page: none reads more than it shows, and one is listed
// to its end although its blocks come one by one and few of them can be kept.
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/directory_builder.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <deque>
#include <set>

#include <gtest/gtest.h>

namespace weir::unixfs {
namespace {

/// Has the last few blocks that were asked for; the one that it lacks comes after the error.
struct short_memory : block_source {
  explicit short_memory(block_source& all) : all{all} {}
  status read(const cid& id, bytes& out) override {
    bool here = std::erase(kept, id) > 0;
    kept.push_back(id);
    if (kept.size() > 16)
      kept.pop_front();
    fetched += here ? 0 : 1;
    return here ? all.get(id, out) : status{block_not_found(id)};
  }
  block_source& all;
  std::deque<cid> kept;
  std::size_t fetched = 0;
};

struct sharded_folder : testing::Test {
  cid put(int count) {
    auto p = unixfs_v1_2025();
    p.directory_links = 3;
    p.hamt_fanout = 8;
    directory_builder tree{all, p};
    auto data = to_bytes(as_bytes("x"));
    auto leaf = *cid_of({}, data);
    for (int i = 0; i < count; ++i)
      EXPECT_TRUE(tree.add(std::to_string(i), {leaf, 1, 1}));
    return tree.finish()->id;
  }
  memory_blocks all;
};

TEST_F(sharded_folder, is_listed_to_its_end_by_who_forgets_its_blocks) {
  auto root = put(1000);
  short_memory source{all};
  tree_reader reader{source};
  std::vector<directory_link> found;
  while (!reader.page(root, found.empty() ? "" : found.back().name, 2000, found))
    ASSERT_LE(source.fetched, all.count()) << "a block came twice";
  std::set<std::string> names;
  for (auto& link : found)
    names.insert(link.name);
  EXPECT_EQ(found.size(), 1000u);
  EXPECT_EQ(names.size(), 1000u);
  EXPECT_EQ(source.fetched, all.count());
}

TEST_F(sharded_folder, a_page_reads_what_it_shows) {
  struct counting : block_source {
    explicit counting(block_source& all) : all{all} {}
    status read(const cid& id, bytes& out) override {
      ++reads;
      return all.get(id, out);
    }
    block_source& all;
    std::size_t reads = 0;
  };
  auto root = put(20'000);
  counting source{all};
  tree_reader reader{source};
  std::vector<std::string> order;
  ASSERT_TRUE(reader.list(root, [&](const directory_link& link) -> status {
    order.push_back(link.name);
    return {};
  }));
  ASSERT_EQ(order.size(), 20'000u);
  std::vector<directory_link> found;
  for (std::size_t begun = 0; begun < order.size(); begun = found.size()) {
    source.reads = 0;
    ASSERT_TRUE(reader.page(root, found.empty() ? "" : found.back().name, 100, found));
    EXPECT_LT(source.reads, 120u) << "behind " << begun;
    ASSERT_EQ(found.size(), begun + 100);
  }
  for (std::size_t i = 0; i < order.size(); ++i)
    ASSERT_EQ(found[i].name, order[i]);
}

TEST_F(sharded_folder, goes_on_behind_a_name_that_it_has_not) {
  auto some = put(300), more = put(400);
  tree_reader reader{all};
  for (int i = 300; i < 400; ++i) {
    const auto gone = std::to_string(i);
    std::vector<directory_link> rest, with;
    ASSERT_TRUE(reader.page(some, gone, 1000, rest));
    ASSERT_TRUE(reader.page(more, gone, 1000, with));
    std::erase_if(with, [](const directory_link& l) { return std::stoi(l.name) >= 300; });
    ASSERT_EQ(rest.size(), with.size()) << gone;
    for (std::size_t at = 0; at < rest.size(); ++at)
      EXPECT_EQ(rest[at].name, with[at].name);
  }
}

TEST(flat_folder, is_given_by_name_whatever_order_it_has) {
  memory_blocks all;
  pb_node node;
  for (auto name : {"c", "a", "d", "b"})
    node.links.push_back({*cid_of({}, as_bytes(name)), name, 1});
  node.data = encode({.type = data_type::directory});
  auto block = encode_dag_pb(node);
  auto id = *cid_of({1, codec::dag_pb}, block);
  ASSERT_TRUE(all.put(id, block));
  std::vector<directory_link> found;
  tree_reader reader{all};
  ASSERT_TRUE(reader.page(id, "aa", 2, found));
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0].name + found[1].name, "bc");
}

} // namespace
} // namespace weir::unixfs
