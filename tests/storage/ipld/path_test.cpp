// Links of DAG-CBOR and DAG-JSON blocks, and paths along them.
#include "storage/ipld/path.hpp"

#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/links.hpp"
#include "storage/ipld/memory_blocks.hpp"

#include <gtest/gtest.h>

namespace weir::ipld {
namespace {

/// {"files":[leaf,leaf],"n":1} in DAG-JSON, and that below "json" in DAG-CBOR.
struct linked_values : testing::Test {
  cid put(std::uint64_t codec, bytes_view block) {
    auto id = *cid_of({1, codec}, block);
    EXPECT_TRUE(blocks.put(id, block));
    return id;
  }
  error problem(std::string_view path) { return follow_path(blocks, top, path).error(); }

  memory_blocks blocks;
  cid leaf = put(codec::raw, as_bytes("leaf"));
  cid json = put(codec::dag_json,
                 as_bytes(*encode_dag_json({map{{"files", {list{{leaf}, {leaf}}}}, {"n", from_unsigned(1)}}})));
  cid top = put(codec::dag_cbor, *encode_dag_cbor({map{{"json", {json}}}}));
};

TEST_F(linked_values, are_one_dag) {
  std::vector<cid> seen;
  ASSERT_TRUE(for_each_block(top, blocks, [&](const cid& id, bytes_view) {
    seen.push_back(id);
    return status{};
  }));
  EXPECT_EQ(seen, (std::vector{top, json, leaf}));
}

TEST_F(linked_values, are_followed_by_a_path) {
  EXPECT_EQ(follow_path(blocks, top, "")->id, top);
  EXPECT_EQ(follow_path(blocks, top, "/json/")->id, json);
  auto end = follow_path(blocks, top, "json/files/1/a/b");
  ASSERT_TRUE(end) << to_string(end.error());
  EXPECT_EQ(end->id, leaf);
  EXPECT_EQ(end->rest, "/a/b") << "for who reads that codec";
  for (auto none : {"none", "json/files/2", "json/files/x", "json/n/1"})
    EXPECT_EQ(problem(none).code, errc::not_found) << none;
  EXPECT_EQ(problem("json/files").code, errc::invalid_path);
  EXPECT_EQ(problem("json/files").value, json.text()) << "the block that has it";
}

} // namespace
} // namespace weir::ipld
