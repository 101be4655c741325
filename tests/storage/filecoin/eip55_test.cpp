// The checksum of mixed-case 0x addresses, with the examples of EIP-55.
#include "messages/types/text.hpp"
#include "storage/filecoin/address_text.hpp"

#include <cctype>

#include <gtest/gtest.h>

namespace weir::filecoin {
namespace {

TEST(eip55, any_letter_in_the_wrong_case_is_refused) {
  for (const std::string text :
       {"0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed", "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359",
        "0xdbF03B407c01E7cD3CBea99509d93f8DDDC8C6FB", "0xD1220A0cf47c7B9Be7A2E6BA89F429762e7b9aDb"}) {
    const auto parsed = parse_address(text);
    ASSERT_TRUE(parsed) << text;
    EXPECT_EQ(parse_address(ascii_lower(text)).value_or({}), *parsed);
    for (std::size_t i = 2; i < text.size(); ++i) {
      auto wrong = text;
      wrong[i] = static_cast<char>(std::isalpha(text[i]) != 0 ? text[i] ^ 0x20 : text[i]);
      EXPECT_EQ(parse_address(wrong).ok(), wrong == text) << wrong;
    }
  }
}

TEST(eip55, a_mistyped_digit_is_refused_unless_the_address_has_one_case) {
  const auto mistyped = parse_address("0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAe0");
  ASSERT_FALSE(mistyped);
  EXPECT_NE(mistyped.error().message.find("EIP-55"), std::string::npos);
  EXPECT_TRUE(parse_address("0x5AAEB6053F3E94C9B9A09F33669435E7EF1BEAE0"));
}

} // namespace
} // namespace weir::filecoin
