// Path resolution, CAR selection and tar archives. Every read fails once first, as with blocks that must be retrieved.
#include "storage/car/car_parser.hpp"
#include "storage/export/car_selector.hpp"
#include "storage/export/tar_stream.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/directory_builder.hpp"

#include <gtest/gtest.h>
#include <set>

namespace weir {
namespace {

class fails_first_read : public block_source {
public:
  explicit fails_first_read(block_source& all) : all_{all} {}

private:
  status read(const cid& id, bytes& out) override {
    return requested_.insert(id).second ? status{fail(errc::unreachable)} : all_.get(id, out);
  }
  block_source& all_;
  std::set<cid> requested_;
};

struct dag_export : testing::Test {
  using cids = std::vector<cid>;

  template <class Step>
  static status with_retries(Step step) {
    for (;;)
      if (auto outcome = step(); outcome || outcome.error().code != errc::unreachable)
        return outcome;
  }
  template <class Stream>
  static result<bytes> drain(Stream& stream) {
    bytes out;
    while (!stream.done())
      WEIR_CHECK(with_retries([&] { return stream.append(out, out.size() + 100); }));
    return out;
  }

  cid put(std::uint64_t format, bytes_view block) {
    auto id = *cid_of({.codec = format}, block);
    EXPECT_TRUE(blocks.put(id, block));
    return id;
  }
  cid leaf(std::string_view text) { return put(codec::raw, as_bytes(text)); }
  cid node(const unixfs::data& data, std::vector<pb_link> links) {
    return put(codec::dag_pb, encode_dag_pb({std::move(links), unixfs::encode(data)}));
  }
  cid folder(std::vector<pb_link> links) { return node({.type = unixfs::data_type::directory}, std::move(links)); }
  cid file(const cids& children, std::uint64_t child_size) {
    std::vector<pb_link> links;
    for (const auto& child : children)
      links.push_back({child});
    return node({.block_sizes = std::vector<std::uint64_t>(children.size(), child_size)}, std::move(links));
  }
  cid sharded_folder(int entries) {
    auto profile = unixfs::unixfs_v1_2025();
    profile.directory_links = 3;
    profile.hamt_fanout = 8;
    unixfs::directory_builder tree{blocks, profile};
    for (int i = 0; i < entries; ++i)
      EXPECT_TRUE(tree.add(std::to_string(i), {leaf("x"), 1, 1}));
    return tree.finish()->id;
  }

  errc resolve_error(const cid& root, const std::string& path) {
    return path_resolver{root, path}.run(blocks).error().code;
  }
  cids car(const cid& root, const std::string& path, const car_selection& selection) {
    fails_first_read source{blocks};
    path_resolver resolver{root, path};
    EXPECT_TRUE(with_retries([&] { return resolver.run(source); }));
    car_selector selector{source, resolver, selection};
    cids written;
    car_parser parser{[&](const cid& id, bytes_view, const car_position&) {
      written.push_back(id);
      return status{};
    }};
    EXPECT_TRUE(parser.feed(drain(selector).value_or({})) && parser.finish());
    EXPECT_EQ(parser.roots(), cids{root});
    return written;
  }
  cids car_range(const cid& root, std::int64_t from, std::int64_t to) {
    return car(root, "", {dag_scope::entity, {from, to}});
  }
  result<bytes> tar(const cid& root) {
    fails_first_read source{blocks};
    tar_stream stream{source, root, "top", 0};
    return drain(stream);
  }

  memory_blocks blocks;
};

TEST_F(dag_export, a_path_crosses_folders_and_ipld_links) {
  const auto text = leaf("text"), inner = folder({{text, "f"}});
  const auto list = put(codec::dag_cbor, *ipld::encode_dag_cbor({ipld::list{{inner}}}));
  const auto map = put(codec::dag_cbor, *ipld::encode_dag_cbor({ipld::map{{"a", {ipld::map{{"b", {list}}}}}}}));
  const auto root = folder({{map, "doc"}});
  path_resolver resolver{root, "doc/a/b//0/f/"};
  ASSERT_TRUE(resolver.run(blocks));
  EXPECT_EQ(resolver.roots(), (cids{root, map, list, inner, text}));
  EXPECT_EQ(car(root, "doc/a/b/0/f", {}), resolver.roots());
  EXPECT_EQ(car(root, "doc", {dag_scope::entity}), (cids{root, map}));
  EXPECT_EQ(resolve_error(root, "doc/a"), errc::unsupported);
  EXPECT_EQ(resolve_error(root, "doc/z"), errc::not_found);
  EXPECT_EQ(resolve_error(root, "none"), errc::not_found);
  EXPECT_EQ(resolve_error(inner, "f/more"), errc::invalid_path);
}

TEST_F(dag_export, a_sharded_folder_gives_the_shards_that_are_needed) {
  const auto root = sharded_folder(200);
  EXPECT_EQ(car(root, "", {dag_scope::entity}).size(), blocks.count() - 1) << "every shard and no file";
  memory_blocks proof;
  const auto written = car(root, "77", {dag_scope::block});
  for (const auto& id : written)
    ASSERT_TRUE(proof.put(id, *blocks.get(id)));
  path_resolver resolver{root, "77"};
  ASSERT_TRUE(resolver.run(proof));
  EXPECT_EQ(resolver.roots(), (cids{root, leaf("x")}));
  EXPECT_GT(resolver.blocks().size(), 1u);
  EXPECT_EQ(written.size(), resolver.blocks().size() + 1);
}

TEST_F(dag_export, a_byte_range_selects_the_leaves_that_it_touches) {
  const auto a = leaf("aa"), b = leaf("bb"), c = leaf("cc"), d = leaf("dd");
  const auto left = file({a, b}, 2), right = file({c, d}, 2), root = file({left, right}, 4);
  EXPECT_EQ(car_range(root, 0, -1), (cids{root, left, a, b, right, c, d}));
  EXPECT_EQ(car_range(root, 0, 0), (cids{root, left, a}));
  EXPECT_EQ(car_range(root, 3, 4), (cids{root, left, b, right, c}));
  EXPECT_EQ(car_range(root, -2, -1), (cids{root, right, d}));
  EXPECT_EQ(car_range(root, INT64_MIN, -7), (cids{root, left, a}));
  EXPECT_EQ(car_range(root, 6, INT64_MAX), (cids{root, right, d}));
  EXPECT_EQ(car_range(root, 8, -1), cids{root});
  EXPECT_EQ(car_range(root, 0, -9), cids{root});
  const auto twice = file({left, left}, 4);
  EXPECT_EQ(car_range(twice, 3, 4), (cids{twice, left, b, a})) << "one subtree, with other bytes the second time";
}

TEST_F(dag_export, duplicates_are_written_on_request_and_identity_blocks_never) {
  const auto text = leaf("text"), inlined = cid::v1(codec::raw, hash_code::identity, as_bytes("i"));
  const auto root = folder({{text, "a"}, {inlined, "b"}, {text, "c"}});
  EXPECT_EQ(car(root, "", {}), (cids{root, text}));
  EXPECT_EQ(car(root, "", {.duplicates = true}), (cids{root, text, text}));
  EXPECT_EQ(car(inlined, "", {}), cids{});
}

TEST_F(dag_export, an_archive_has_every_entry_of_a_folder_with_several_pages) {
  const auto archive = tar(sharded_folder(1100));
  ASSERT_TRUE(archive);
  ASSERT_EQ(archive->size(), 512u + 1100 * 1024 + 1024);
  std::set<std::string> names;
  for (std::size_t at = 512; at + 1024 < archive->size(); at += 1024)
    names.emplace(as_text(*archive).substr(at, 100));
  EXPECT_EQ(names.size(), 1100u);
}

TEST_F(dag_export, an_archive_never_leaves_its_top_folder) {
  const auto text = leaf("text");
  const auto inside = tar(folder({{folder({{text, "../up"}}), "sub"}}));
  ASSERT_TRUE(inside);
  EXPECT_TRUE(as_text(*inside).substr(1024).starts_with("top/up"));
  for (const auto* name : {"../out", "a/../../out", "..", ".", ""})
    EXPECT_EQ(tar(folder({{text, name}})).error().code, errc::malformed) << name;
  const auto link = node({.type = unixfs::data_type::symlink, .content = to_bytes(as_bytes("/tmp"))}, {});
  EXPECT_TRUE(tar(folder({{link, "link"}, {text, "other"}})));
  EXPECT_EQ(tar(folder({{link, "link"}, {text, "link/f"}})).error().code, errc::malformed);
  EXPECT_EQ(tar(folder({{link, "link"}, {folder({}), "link"}})).error().code, errc::malformed);
}

} // namespace
} // namespace weir
