#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/rlp.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/filecoin/address_text.hpp"

#include <gtest/gtest.h>

namespace weir::ethereum {

namespace {

bytes words_of(std::initializer_list<std::uint64_t> numbers) {
  return abi_encode(std::vector<abi_value>(numbers.begin(), numbers.end()));
}

errc rlp_error(std::string_view hex) {
  const auto data = from_hex(hex).value();
  bytes_view rest = data;
  const auto item = take_rlp_item(rest);
  return item ? errc::none : item.error().code;
}

} // namespace

TEST(ethereum_keccak, matches_published_digests) {
  EXPECT_EQ(to_hex(keccak_256({}).data), "c5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470");
  EXPECT_EQ(to_hex(keccak_256(bytes(200, 0xa3)).data),
            "3a57666b048777f2c953dc4456f45a2588e1cb6f2da760122d530ac2ce607d4a");
  EXPECT_EQ(to_hex(selector_of("getPriceList()")), "b7029144");
}

TEST(ethereum_word, converts_amounts_within_256_bits) {
  const auto largest = uint256::max().amount();
  EXPECT_EQ(largest.decimal(), "115792089237316195423570985008687907853269984665640564039457584007913129639935");
  EXPECT_EQ(*uint256::from_amount(largest), uint256::max());
  EXPECT_EQ(*uint256::from_amount({}), uint256{});
  EXPECT_FALSE(uint256::from_amount(largest + token_amount{1}));
  EXPECT_FALSE(uint256::from_amount(-token_amount{1}));
  EXPECT_EQ(uint256::of(UINT64_MAX).u64(), UINT64_MAX);
  EXPECT_FALSE(uint256::from_amount(token_amount{UINT64_MAX} + token_amount{1})->u64());
}

TEST(ethereum_text, quantities_and_addresses_round_trip) {
  EXPECT_EQ(quantity_text({}), "0x0");
  EXPECT_EQ(quantity_text(uint256::of(314159)), "0x4cb2f");
  EXPECT_EQ(*parse_quantity("0x4cb2f"), uint256::of(314159));
  for (const auto& bad : std::vector<std::string>{"", "0x", "12", "0xg", "0x1" + std::string(64, '0')})
    EXPECT_FALSE(parse_quantity(bad)) << bad;

  const auto account = *parse_address("0x7e5f4552091a69125d5dfcb7b8c2659029395bdf");
  EXPECT_EQ(address_text(account), "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf");
  EXPECT_EQ(filecoin::to_text(account.to_filecoin()), "f410fpzpukuqjdjurexk57s33rqtfsautsw67fn6pl5q");
  EXPECT_EQ(*eth_address::from_filecoin(account.to_filecoin()), account);
  EXPECT_FALSE(parse_address("0x7e5F4552091A69125d5DfCb7b8C2659029395Bdf"));

  const auto masked = *eth_address::from_filecoin(address::from_id(1000));
  EXPECT_EQ(data_text(masked.data), "0xff000000000000000000000000000000000003e8");
  EXPECT_EQ(masked.to_filecoin(), address::from_id(1000));
  EXPECT_FALSE(eth_address::from_filecoin(*filecoin::parse_address("f1q4lfq4ndghuwprws3pwcvt7obmenyxw3sig2wca")));
}

TEST(ethereum_abi, encodes_and_reads_nested_arrays) {
  // The example g([[1, 2], [3]], ["one", "two", "three"]) of the specification.
  const auto numbers = [](std::vector<std::uint64_t> items) {
    return abi_value::array(std::vector<abi_value>(items.begin(), items.end()));
  };
  const auto call =
      abi_call("g(uint256[][],string[])",
               {abi_value::array({numbers({1, 2}), numbers({3})}),
                abi_value::array({abi_value::text("one"), abi_value::text("two"), abi_value::text("three")})});
  const auto arguments = bytes_view{call}.subspan(4);
  EXPECT_EQ(to_hex(bytes_view{call}.first(4)), "2289b18c");
  ASSERT_EQ(arguments.size(), 20U * 32);
  EXPECT_EQ(to_bytes(arguments.first(15 * 32)),
            words_of({0x40, 0x140, 2, 0x40, 0xa0, 2, 1, 2, 1, 3, 3, 0x60, 0xa0, 0xe0, 3}));

  const abi_reader in{arguments};
  EXPECT_EQ(in.array(0).u64s(0), (std::vector<std::uint64_t>{1, 2}));
  EXPECT_EQ(in.texts(1), (std::vector<std::string>{"one", "two", "three"}));
  EXPECT_TRUE(in.check());
}

TEST(ethereum_abi, rejects_what_is_outside_the_input_or_the_type) {
  const auto fails = [](const bytes& data, auto read) {
    const abi_reader in{data};
    (void)(in.*read)(0);
    return !in.check();
  };
  EXPECT_TRUE(fails(bytes(31), &abi_reader::word));
  EXPECT_TRUE(fails(words_of({2}), &abi_reader::boolean));
  EXPECT_TRUE(fails(bytes(32, 1), &abi_reader::u64));
  EXPECT_TRUE(fails(bytes(32, 1), &abi_reader::address));
  EXPECT_TRUE(fails(words_of({64}), &abi_reader::blob));
  EXPECT_TRUE(fails(words_of({32}), &abi_reader::blob));
  EXPECT_TRUE(fails(words_of({32, 33, 0}), &abi_reader::blob));
  EXPECT_TRUE(fails(words_of({32, UINT64_MAX, 0}), &abi_reader::u64s));
  EXPECT_FALSE(fails(words_of({32, 32, 0}), &abi_reader::blob));
}

TEST(ethereum_abi, limits_offsets_that_repeat_one_string) {
  constexpr std::uint64_t count = 100;
  std::vector<abi_value> words{std::uint64_t{32}, count};
  words.insert(words.end(), count, count * 32);
  words.insert(words.end(), count + 1, count * 32); // the length, and as many bytes
  const auto data = abi_encode(words);
  const abi_reader in{data};
  std::size_t total = 0;
  for (const auto& text : in.texts(0))
    total += text.size();
  EXPECT_GT(total, 0U);
  EXPECT_LE(total, 2 * data.size());
  EXPECT_FALSE(in.check());
}

TEST(ethereum_rlp, round_trips_at_the_length_boundaries) {
  for (const auto& [size, header] : std::vector<std::pair<std::size_t, std::string>>{
           {0, "80"}, {1, "81"}, {55, "b7"}, {56, "b838"}, {256, "b90100"}}) {
    const bytes content(size, 0x80);
    bytes encoded;
    put_rlp_string(encoded, content);
    EXPECT_EQ(to_hex(encoded), header + to_hex(content));
    bytes_view rest = encoded;
    EXPECT_EQ(to_bytes(take_rlp_item(rest)->content), content);
    EXPECT_TRUE(rest.empty());
  }
}

TEST(ethereum_rlp, rejects_long_forms_and_truncation) {
  for (const char* bad : {"", "8105", "b801ff", "b90038", "82ff", "b9", "c1", "bfffffffffffffffff00"})
    EXPECT_EQ(rlp_error(bad), errc::malformed) << bad;
  EXPECT_EQ(rlp_error("05"), errc::none);
}

} // namespace weir::ethereum
