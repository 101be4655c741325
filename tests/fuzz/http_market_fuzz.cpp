// The answer to StateMarketDeals.
#include "adapters/market/market_scanner.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

const address scanned_client = address::from_id(100);

result<std::vector<chain_deal>> scan_market(std::string_view text, std::size_t step) {
  lotus::market_scanner scanner{{scanned_client}};
  for (std::size_t at = 0; at < text.size(); at += step)
    WEIR_CHECK(scanner.feed(text.substr(at, step)));
  return scanner.finish(1);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  const auto whole = scan_market(text, size + 1), bytewise = scan_market(text, 1);
  fuzz::require(whole.ok() == bytewise.ok());
  if (!whole)
    return 0;
  fuzz::require(whole->size() == bytewise->size());
  for (const auto& found : *whole)
    fuzz::require(found.client == scanned_client);
  return 0;
}
