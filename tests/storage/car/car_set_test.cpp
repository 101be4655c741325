#include "storage/car/car_set.hpp"

#include "storage/car/car_writer.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/support/temp_dir.hpp"

#include <fstream>

#include <gtest/gtest.h>

namespace weir {
namespace {

/// A file with three CARs in a row: a leaf, a DAG-CBOR node that links to it, and the leaf again.
class car_set_test : public testing::Test {
protected:
  void SetUp() override {
    bytes link{0xd8, 0x2a, 0x58, static_cast<std::uint8_t>(leaf.data().size() + 1), 0};
    link.insert(link.end(), leaf.data().begin(), leaf.data().end());
    parent = *cid_of({1, codec::dag_cbor, hash_code::sha2_256}, link);
    append(leaf, as_bytes("leaf"));
    append(parent, link);
    append(leaf, as_bytes("leaf"));
  }

  void append(const cid& root, bytes_view block) {
    car_payload payload{payloads.empty() ? 0 : payloads.back().offset + payloads.back().size};
    car_writer writer{[&](bytes_view data) {
      std::ofstream{path, std::ios::binary | std::ios::app} << as_text(data);
      payload.size += data.size();
      return status{};
    }};
    ASSERT_TRUE(writer.start({root}));
    ASSERT_TRUE(writer.append(root, block));
    payloads.push_back(payload);
  }

  test::temp_dir folder;
  std::filesystem::path path = folder / "cars";
  cid leaf = *cid_of({}, as_bytes("leaf"));
  cid parent;
  std::vector<car_payload> payloads;
};

TEST_F(car_set_test, several_payloads_of_one_file_open_together) {
  const auto car = car_file::open(path, payloads);
  ASSERT_TRUE(car);
  EXPECT_EQ((*car)->roots(), (std::vector<cid>{leaf, parent}));
  EXPECT_EQ(as_text(*(*car)->get(leaf)), "leaf");
  EXPECT_TRUE((*car)->get(parent));
}

TEST_F(car_set_test, a_root_that_another_car_links_to_is_no_root_of_the_set) {
  std::vector<std::unique_ptr<car_file>> cars;
  cars.reserve(payloads.size());
  for (const auto& payload : payloads)
    cars.push_back(*car_file::open(path, std::span{&payload, 1}));
  EXPECT_EQ(car_set{std::move(cars)}.roots(), std::vector<cid>{parent});
}

} // namespace
} // namespace weir
