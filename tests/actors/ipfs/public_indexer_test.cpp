#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/public_indexer.hpp"
#include "actors/ipfs/records/public_roots.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

struct public_indexer_service : ipfs_fixture {
  /// Stores a node that links to more raw blocks than a slice takes, and returns it with its last link.
  std::pair<cid, cid> store_wide_dag(const std::string& name) {
    constexpr std::uint16_t links = 2500;
    bytes node{0x99, links >> 8U, links & 0xffU}; // a DAG-CBOR array
    cid leaf;
    for (int i = 0; i < links; ++i) {
      leaf = *cid_of({.codec = codec::raw}, as_bytes(name + std::to_string(i)));
      const auto binary = leaf.data();
      node.insert(node.end(), {0xd8, 0x2a, 0x58, static_cast<std::uint8_t>(binary.size() + 1), 0x00});
      node.insert(node.end(), binary.begin(), binary.end());
    }
    const auto root = *cid_of({.codec = codec::dag_cbor}, node);
    EXPECT_TRUE(blocks->put(root, node));
    return {root, leaf};
  }
  bool is_indexed(const cid& root) const {
    return std::ranges::count(public_index{*records}.roots().value_or({}), as_version_1(root)) > 0;
  }
};

TEST_F(public_indexer_service, answers_when_the_index_is_complete_and_empties_it_when_the_content_is_removed) {
  const auto made = upload("public", random_bytes(3 << 20));
  EXPECT_EQ(request(publish_root{made.cid, owner_id{"other"}, made.id}).error().code, errc::not_found);
  const auto published = begin_request(service_ids::public_indexer, publish_root{made.cid, made.owner, made.id});
  while (!*published)
    ASSERT_TRUE(run_once());
  EXPECT_TRUE(published->value());
  EXPECT_TRUE(public_index{*records}.is_finished(as_version_1(made.cid)).value_or(false));

  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, made.id}));
  run();
  EXPECT_TRUE(all<public_root>().empty());
  EXPECT_FALSE(is_indexed(made.cid));
}

TEST_F(public_indexer_service, indexes_more_large_roots_than_take_turns_at_the_start) {
  std::vector<std::pair<cid, cid>> dags;
  transaction_builder t; // without events, so that only the start finds the roots
  for (int i = 0; i < 10; ++i)
    t.create(
        public_root{dags.emplace_back(store_wide_dag(std::to_string(i) + "/")).first, owner_id{"local"}, {}, true});
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  EXPECT_FALSE(is_indexed(dags.front().first));
  restart();
  run();
  for (const auto& [root, last_leaf] : dags)
    EXPECT_TRUE(public_blocks{records}.contains(last_leaf));
}

} // namespace
} // namespace weir::test
