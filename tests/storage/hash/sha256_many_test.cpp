// Many messages at once, by every kernel that this processor has.
#include "storage/hash/sha256_many.hpp"

#include "tests/support/fenced.hpp"

#include <random>

#include <gtest/gtest.h>

namespace weir {
namespace {

bytes random_message(std::size_t size, unsigned seed) {
  std::mt19937_64 random{seed};
  bytes out(size);
  for (auto& b : out)
    b = static_cast<std::uint8_t>(random());
  return out;
}

/// Messages of these sizes, each with bytes of its own.
struct messages_of {
  std::vector<bytes> data;
  std::vector<bytes_view> views;
  explicit messages_of(const std::vector<std::size_t>& sizes) {
    for (auto size : sizes)
      data.push_back(random_message(size, static_cast<unsigned>(data.size() + size)));
    views.assign(data.begin(), data.end());
  }
  std::vector<std::string> expected() const {
    std::vector<std::string> out;
    for (const auto& m : data)
      out.push_back(to_hex(sha2_256(m)));
    return out;
  }
};

std::vector<std::string> texts(const std::vector<sha256_digest>& digests) {
  std::vector<std::string> out;
  for (const auto& d : digests)
    out.push_back(to_hex(d));
  return out;
}

class sha256_many : public testing::TestWithParam<const commp::kernel*> {
protected:
  static std::vector<std::string> hash(std::span<const bytes_view> messages) {
    std::vector<sha256_digest> digests(messages.size());
    sha2_256_by(*GetParam(), messages, digests);
    return texts(digests);
  }
};

// FIPS 180-2, appendix B, and the empty message.
TEST_P(sha256_many, gives_the_published_digests) {
  const std::string million(1'000'000, 'a');
  const std::vector<bytes_view> messages{as_bytes(""), as_bytes("abc"),
                                         as_bytes("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq"),
                                         as_bytes(million)};
  const std::vector<std::string> expected{"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
                                          "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
                                          "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1",
                                          "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0"};
  EXPECT_EQ(hash(messages), expected);
}

TEST_P(sha256_many, every_count_of_equal_messages) {
  for (std::size_t size : {0, 1, 55, 56, 63, 64, 65, 119, 120, 128, 4096})
    for (std::size_t count : {0, 1, 2, 15, 16, 17, 40}) {
      const messages_of all{std::vector<std::size_t>(count, size)};
      EXPECT_EQ(hash(all.views), all.expected()) << count << " of " << size;
    }
}

TEST_P(sha256_many, messages_of_any_lengths) {
  const messages_of edges{{0, 55, 56, 63, 64, 119, 1 << 20, 1, 120, 64, 0, 4096, 65, 127, 128, 129, 55, 1000, 262144}};
  EXPECT_EQ(hash(edges.views), edges.expected());
  std::mt19937_64 random{3};
  for (int round = 0; round < 20; ++round) {
    std::vector<std::size_t> sizes(random() % 70);
    for (auto& size : sizes)
      size = random() % (std::size_t{1} << (random() % 14));
    const messages_of all{sizes};
    EXPECT_EQ(hash(all.views), all.expected());
  }
}

TEST_P(sha256_many, reads_nothing_beside_a_message) {
  for (std::size_t size : {1, 63, 64, 130, 4095}) {
    const auto data = random_message(size, 5);
    test::fenced fence{data};
    const std::vector<bytes_view> same(5, {fence.at_end, size});
    EXPECT_EQ(hash(same), std::vector<std::string>(5, to_hex(sha2_256(data))));
    const std::vector<bytes_view> at_start(5, {fence.at_start(size), size});
    EXPECT_EQ(hash(at_start), std::vector<std::string>(5, to_hex(sha2_256(data))));
  }
}

INSTANTIATE_TEST_SUITE_P(kernels, sha256_many,
                         testing::ValuesIn(commp::available_kernels().begin(), commp::available_kernels().end()),
                         [](const auto& info) {
                           std::string name{info.param->name};
                           std::erase(name, '-');
                           return name;
                         });

// Whatever is left to one stream and whatever goes to the lanes.
TEST(sha256, many_and_one_by_one_are_the_same) {
  for (const auto& sizes : std::vector<std::vector<std::size_t>>{
           {},
           {9},
           {1 << 20, 10, 10},
           {1 << 20, 9000, 9000, 9000, 8990, 100, 100, 100, 100, 100, 100, 100, 100, 100},
           std::vector<std::size_t>(33, 5000),
           {1 << 20, 1 << 20, 1 << 20, 1 << 20, 7}}) {
    const messages_of all{sizes};
    std::vector<sha256_digest> digests(sizes.size());
    sha2_256_many(all.views, digests);
    EXPECT_EQ(texts(digests), all.expected());
  }
}

} // namespace
} // namespace weir
