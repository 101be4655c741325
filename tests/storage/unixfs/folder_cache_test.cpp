// A large folder is read once for all of its pages and names, and the cache changes no result.
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/directory_builder.hpp"
#include "storage/unixfs/folder_cache.hpp"

#include <map>

#include <gtest/gtest.h>

namespace weir::unixfs {
namespace {

struct counted_source : folder_caching_source {
  counted_source(block_source& blocks, folder_cache* cache) : folder_caching_source{cache}, blocks{blocks} {}
  status read(const cid& id, bytes& out) override {
    ++reads[id];
    return blocks.get(id, out);
  }
  block_source& blocks;
  std::map<cid, int> reads;
};

struct cached_folders : testing::Test {
  cid put_folder(int files) {
    directory_builder tree{blocks, unixfs_v1_2025()};
    const auto leaf = *cid_of({}, as_bytes("x"));
    for (int i = 0; i < files; ++i)
      EXPECT_TRUE(tree.add("file-" + std::to_string(i), {leaf, 1, 1}));
    return tree.finish()->id;
  }

  /// Lists as a client of the API does: every page opens the folder again.
  static std::vector<std::string> names_in(block_source& source, const cid& folder) {
    std::vector<std::string> names;
    for (std::vector<directory_link> page;; page.clear()) {
      tree_reader reader{source};
      EXPECT_TRUE(reader.stat(folder));
      EXPECT_TRUE(reader.page(folder, names.empty() ? "" : names.back(), 100, page));
      if (page.empty())
        return names;
      for (const auto& link : page)
        names.push_back(link.name);
    }
  }

  memory_blocks blocks;
};

TEST_F(cached_folders, flat_and_sharded_folders_are_read_once) {
  for (const int files : {1000, 7000}) {
    const auto folder = put_folder(files);
    folder_cache cache;
    counted_source source{blocks, &cache};
    const auto names = names_in(source, folder);
    EXPECT_EQ(names.size(), static_cast<std::size_t>(files));
    EXPECT_EQ(names, names_in(blocks, folder));
    tree_reader reader{source};
    EXPECT_EQ(reader.find(folder, "file-777").value_or({}).name, "file-777");
    EXPECT_EQ(reader.find(folder, "file-77x").error().code, errc::not_found);
    EXPECT_EQ(source.reads[folder], 1);
  }
}

TEST_F(cached_folders, the_least_recently_used_folder_is_evicted) {
  const auto first = put_folder(1000), second = put_folder(1001), third = put_folder(1002);
  folder_cache cache{2 * (blocks.get(third)->size() + 1024 * sizeof(pb_link))};
  counted_source source{blocks, &cache};
  for (const auto& folder : {first, second, first, third, first, second})
    EXPECT_TRUE(tree_reader{source}.stat(folder));
  EXPECT_EQ(source.reads[first], 1);
  EXPECT_EQ(source.reads[second], 2);
}

} // namespace
} // namespace weir::unixfs
