#include "node/cli/setup/networks.hpp"

#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "adapters/http/outbound.hpp"
#include "messages/types/safe_text.hpp"
#include "messages/types/units.hpp"
#include "node/cli/chain_access.hpp"

#include <algorithm>
#include <array>

namespace weir::cli {

namespace {

constexpr std::array named_networks{named_network{"mainnet", "mainnet", "https://api.node.glif.io/rpc/v1", ""},
                                    named_network{"calibration", "calibrationnet",
                                                  "https://api.calibration.node.glif.io/rpc/v1",
                                                  " Calibration's faucets give both for free."}};

struct endpoint_facts {
  std::string chain_name;
  result<warm::price_list> prices;
};

result<endpoint_facts> read_endpoint(const node_options& options) {
  WEIR_CHECK(http::configure_outbound(options.ca_file, options.proxy));
  std::optional<endpoint_facts> facts;
  WEIR_CHECK(with_chain(options, [&facts](const recovery::remote_sources& outside) {
    facts = endpoint_facts{outside.get().network, outside.get().get_warm_prices()};
  }));
  return *std::move(facts);
}

std::string price_text(const warm::price_list& prices) {
  const auto of_copies = [](const token_amount& each) {
    return warm::rounded_usdfc_text(each * token_amount{default_warm_copies});
  };
  return "The price of two copies is " + of_copies(prices.per_tib_month) + " a month for each TiB, plus "
         + of_copies(prices.per_set_month) + " a month and a fee of "
         + of_copies(prices.add_fee + prices.add_fee_per_piece)
         + " for each upload of up to a GiB. The deposit must exceed a month's rent and " + of_copies(prices.reserve)
         + ". One USDFC is about one US dollar on mainnet.";
}

/// What `warm-wait` does at these prices: which changes wait, and the most that their fees can cost.
std::string waiting_text(const warm::price_list& prices, epoch_delta wait) {
  constexpr std::uint64_t mib = 1 << 20, max_size = std::uint64_t{1} << 40;
  const auto fee = warm::addition_fees(prices, 1);
  std::uint64_t waits = 0, goes = max_size / mib;
  while (goes - waits > 1) {
    const auto middle = (waits + goes) / 2;
    (warm::exceeds_year_of_rent(prices, fee, middle * mib) ? waits : goes) = middle;
  }
  const auto monthly =
      (fee * token_amount{default_warm_copies * warm::epochs_per_month}).divided_by(static_cast<std::uint64_t>(wait));
  return "At these fees, changes below " + size_text(goes * mib) + " wait for others, which keeps their uploads to "
         + warm::rounded_usdfc_text(monthly) + " a month.";
}

} // namespace

const named_network* find_network(std::string_view name) {
  const auto* found = std::ranges::find(named_networks, name, &named_network::name);
  return found == named_networks.end() ? nullptr : found;
}

bool is_public_gateway(std::string_view url) {
  return std::ranges::count(named_networks, url, &named_network::endpoint) > 0;
}

status show_warm_prices(context& c, const node_options& options, const named_network* expected) {
  c.note("Asking the chain for its prices.");
  const auto facts = read_endpoint(options);
  for (const auto& other : named_networks)
    if (facts && expected != nullptr && expected != &other && facts->chain_name == other.chain_name)
      return fail(errc::wrong_network, "The endpoint belongs to " + std::string{other.name} + ", not to "
                                           + std::string{expected->name} + ". Correct --chain or --network.");
  if (facts && facts->prices)
    c.note(
        price_text(*facts->prices) + " "
        + waiting_text(*facts->prices, options.archive.warm_wait != 0 ? options.archive.warm_wait : default_warm_wait));
  else
    c.note("warning: the prices cannot be read. "
           + redact_secrets((facts ? facts->prices.error() : facts.error()).message)
           + " Once the node runs, `weir doctor` checks the endpoint and `weir warm` shows the prices.");
  return {};
}

} // namespace weir::cli
