#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/public_indexer.hpp"
#include "actors/ipfs/public_links.hpp"
#include "actors/model/ipfs/public_roots.hpp"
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

/// A DAG-CBOR block that consists of one link.
struct linking_node {
  explicit linking_node(const cid& link)
      : data{0xd8, 0x2a, 0x58, static_cast<std::uint8_t>(link.data().size() + 1), 0x00} {
    data.insert(data.end(), link.data().begin(), link.data().end());
    id = *cid_of({.codec = codec::dag_cbor}, data);
  }
  bytes data;
  cid id;
};

TEST_F(public_indexer_service, a_reader_extends_the_index_only_downwards_from_a_public_dag) {
  const auto leaf = *cid_of({}, as_bytes("leaf")), secret = *cid_of({}, as_bytes("secret"));
  const linking_node inner{leaf}, root{inner.id}, above_secret{secret};
  const linking_node as_file{cid::v1(codec::raw, above_secret.id.multihash())};
  transaction_builder t;
  t.create(public_root{root.id, owner_id{"local"}, {}, true});
  t.create(public_root{as_file.id, owner_id{"local"}, {}, true});
  t.create(public_root{above_secret.id, owner_id{"local"}, {}, false});
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  const public_blocks published{records};
  const auto serve = [this](const linking_node& node) {
    EXPECT_TRUE(index_public_links(*records, node.id, node.data));
  };

  serve(inner);
  EXPECT_FALSE(published.contains(leaf));
  serve(root);
  serve(inner);
  EXPECT_TRUE(published.contains(leaf));
  EXPECT_FALSE(public_index{*records}.is_finished(root.id).value_or(true));

  serve(as_file);
  serve(above_secret);
  EXPECT_FALSE(published.contains(secret)) << "its parent is public only as a direct pin and as the bytes of a file";
}

TEST_F(public_indexer_service, a_reader_extends_the_index_through_an_inline_node) {
  const auto leaf = *cid_of({}, as_bytes("leaf"));
  const auto inner = linking_node{leaf}.data;
  bytes multihash{hash_code::identity, static_cast<std::uint8_t>(inner.size())};
  multihash.insert(multihash.end(), inner.begin(), inner.end());
  const linking_node root{cid::v1(codec::dag_cbor, multihash)};
  transaction_builder t;
  t.create(public_root{root.id, owner_id{"local"}, {}, true});
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  EXPECT_TRUE(index_public_links(*records, root.id, root.data));
  EXPECT_TRUE(public_blocks{records}.contains(leaf));
}

} // namespace
} // namespace weir::test
