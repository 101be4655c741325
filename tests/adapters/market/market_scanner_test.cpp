#include "adapters/market/market_scanner.hpp"

#include <gtest/gtest.h>

namespace weir::lotus {
namespace {

std::string market_entry(int id, const std::string& client, const std::string& provider, const std::string& label) {
  return "\"" + std::to_string(id) + R"(": {"Proposal": {"PieceCID": {"/": ")"
         + "baga6ea4seaqao7s73y24kcutaosvacpdjgfe5pw76ooefnyqw4ynr3d2y6x2mpq" + R"("}, "PieceSize": 2048, "Client": ")"
         + client + R"(", "Provider": ")" + provider + R"(", "Label": ")" + label
         + R"(", "VerifiedDeal": false, "StartEpoch": 5, "EndEpoch": 9, "StoragePricePerEpoch": "1",
             "ProviderCollateral": "0", "ClientCollateral": "0"},
             "State": {"SectorStartEpoch": -1, "LastUpdatedEpoch": -1, "SlashEpoch": -1}})";
}

result<std::vector<chain_deal>> scan_bytewise(const std::string& answer) {
  market_scanner scanner{{address::from_id(100)}};
  for (const char& c : answer)
    WEIR_CHECK(scanner.feed({&c, 1}));
  return scanner.finish(1);
}

const std::string market_answer =
    R"({"jsonrpc": "2.0", "result": {)" + market_entry(1, "f0100", "f01000", R"(a \"}}, \\)") + ", "
    + market_entry(2, "f02100", "f0100", "f0100") + ",\n" + market_entry(30, "t0100", "t01001", "") + R"(}, "id": 1})";

TEST(market_scanner, keeps_only_the_deals_of_the_clients) {
  const auto deals = scan_bytewise(market_answer);
  ASSERT_TRUE(deals) << deals.error().message;
  ASSERT_EQ(deals->size(), 2U);
  EXPECT_EQ(deals->at(0).label, R"(a "}}, \)");
  EXPECT_EQ(deals->at(1).id, deal_id{30});
  EXPECT_EQ(deals->at(1).provider, address::from_id(1001));
}

TEST(market_scanner, an_answer_that_is_cut_anywhere_is_an_error_and_not_a_shorter_list) {
  for (std::size_t size = 0; size < market_answer.size(); size += 7)
    EXPECT_FALSE(scan_bytewise(market_answer.substr(0, size))) << size;
}

TEST(market_scanner, only_an_empty_object_means_no_deals) {
  EXPECT_TRUE(scan_bytewise(R"({"id":1,"jsonrpc":"2.0","result":{}})"));
  EXPECT_FALSE(scan_bytewise(R"({"id":1,"jsonrpc":"2.0","result":null})"));
  const auto refused = scan_bytewise(R"({"id":1,"jsonrpc":"2.0","error":{"code":-32601,"message":"no method"}})");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().value, "-32601");
}

} // namespace
} // namespace weir::lotus
