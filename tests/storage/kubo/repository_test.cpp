// A repository that the test writes by hand. tests/interop/import_kubo_test.py reads one that Kubo wrote.
#include "storage/kubo/repository.hpp"

#include "storage/blocks/flatfs.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>
#include <leveldb/db.h>

#include <fstream>
#include <map>

namespace weir::kubo {
namespace {

bytes pin_record(const cid& root, std::uint64_t mode) {
  return *ipld::encode_dag_cbor(
      {ipld::map{{"cid", {to_bytes(root.data())}}, {"mode", ipld::from_unsigned(mode)}, {"name", {std::string{"n"}}}}});
}

struct kubo_repository : testing::Test {
  kubo_repository() {
    write("version", "18\n");
    write("config", "{}");
    write("blocks/SHARDING", flatfs_sharding{}.text());
    write("blocks/AA/" + flatfs_file_name(good.multihash()), "good");
    write("blocks/AA/" + flatfs_file_name(damaged.multihash()), "other bytes");
    write("blocks/.temp/" + flatfs_file_name(good.multihash()), "half");
    write("keystore/key_mjwg6zy", "secret");
    leveldb::Options options;
    options.create_if_missing = true;
    leveldb::DB* opened = nullptr;
    EXPECT_TRUE(leveldb::DB::Open(options, (folder / "datastore").string(), &opened).ok());
    const std::unique_ptr<leveldb::DB> datastore{opened};
    const std::map<std::string, bytes> rows{{"/pins/index/x", {}},
                                            {"/pins/pin/1", pin_record(good, 0)},
                                            {"/pins/pin/2", pin_record(good, 7)},
                                            {"/pins/pin/3", pin_record(damaged, 1)},
                                            {"/local/filesroot", to_bytes(good.data())}};
    for (const auto& [key, value] : rows)
      EXPECT_TRUE(datastore->Put({}, key, std::string{as_text(value)}).ok());
  }

  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((folder / name).parent_path());
    std::ofstream{folder / name} << text;
  }
  std::map<std::string, std::uintmax_t> file_sizes() const {
    std::map<std::string, std::uintmax_t> sizes;
    for (const auto& entry : std::filesystem::recursive_directory_iterator{folder.path()})
      sizes[entry.path().string()] = entry.is_regular_file() ? entry.file_size() : 0;
    return sizes;
  }

  const cid good = *cid_of({}, as_bytes("good")), damaged = *cid_of({}, as_bytes("damaged"));
  test::temp_dir folder;
};

TEST_F(kubo_repository, gives_verified_blocks_pins_and_keys_and_stays_unchanged) {
  const auto before = file_sizes();
  const auto opened = repository::open(folder.path());
  ASSERT_TRUE(opened) << to_string(opened.error());
  std::multimap<cid, bool> blocks;
  EXPECT_TRUE(opened->each_block([&](const cid& id, const result<bytes>& block) {
    blocks.emplace(id, block.ok());
    return status{};
  }));
  EXPECT_EQ(blocks, (std::multimap<cid, bool>{{good, true}, {damaged, false}}));
  std::vector<std::string> pins;
  EXPECT_TRUE(opened->each_pin("files", [&](const result<stored_pin>& pin) {
    pins.push_back(pin ? pin->root.text() + (pin->recursive ? " all " : " one ") + pin->name : "damaged");
    return status{};
  }));
  EXPECT_EQ(pins, (std::vector<std::string>{good.text() + " all n", "damaged", damaged.text() + " one n",
                                            good.text() + " all files"}));
  const auto keys = opened->keys().value_or({});
  ASSERT_EQ(keys.size(), 1U);
  EXPECT_EQ(keys[0].label, "blog");
  EXPECT_EQ(keys[0].secret.value_or(""), "secret");
  EXPECT_EQ(file_sizes(), before);
}

TEST_F(kubo_repository, of_another_kind_is_refused) {
  EXPECT_EQ(repository::open(folder / "blocks").error().code, errc::not_found);
  write("version", "11");
  EXPECT_EQ(repository::open(folder.path()).error().code, errc::unsupported);
  write("version", "18");
  std::filesystem::remove_all(folder / "datastore");
  EXPECT_EQ(repository::open(folder.path()).error().code, errc::unsupported);
}

} // namespace
} // namespace weir::kubo
