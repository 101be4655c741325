// The provider registry, whose entries are fixed, and the set of endorsed providers.
#include "adapters/devnet/warm/contracts/frame.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

std::uint64_t registered_id(const frame& f, const abi_reader& in) {
  const auto id = number_at(in, 0);
  if (!f.state->providers.contains(id))
    revert_saying("Provider does not exist");
  return id;
}

/// All zeros for the id 0.
abi_value registry_info(const frame& f, std::uint64_t id) {
  const auto& provider = row_of(f.state->providers, id);
  return abi_value::tuple({provider.account, provider.payee, abi_value::text(id != 0 ? provider_name(id) : ""),
                           abi_value::text(id != 0 ? "A simulated provider" : ""), abi_value::boolean(id != 0)});
}

abi_value info_with_id(const frame& f, std::uint64_t id) {
  return abi_value::tuple({id, registry_info(f, id)});
}

abi_value info_with_product(const frame& f, std::uint64_t id) {
  static constexpr std::array countries{"DE", "US", "JP", "FI", "CA", "BR"};
  auto big_endian = [](std::uint64_t number) { return to_bytes(uint256::of(number).significant_bytes()); };
  auto text = [](const std::string& value) { return to_bytes(as_bytes(value)); };
  constexpr std::uint64_t advertised_price = 833'000'000'000'000'000; // not what the service charges
  const std::vector<std::pair<std::string_view, bytes>> capabilities{
      {"serviceURL", text(f.block.provider_url ? f.block.provider_url(id) : "")},
      {"minPieceSizeInBytes", big_endian(warm::min_piece_bytes)},
      {"maxPieceSizeInBytes", big_endian(warm::max_piece_bytes)},
      {"ipniIpfs", big_endian(1)},
      {"storagePricePerTibPerDay", big_endian(advertised_price)},
      {"minProvingPeriodInEpochs", big_endian(f.state->proving_period)},
      {"location", text(std::string{"C="} + countries[(id - 1) % countries.size()])},
      {"paymentTokenAddress", to_bytes(addresses().token.data)}};
  abi_values keys, values;
  for (const auto& [key, value] : capabilities) {
    keys.push_back(abi_value::text(key));
    values.push_back(abi_value::blob(value));
  }
  const auto product = abi_value::tuple({uint256{}, abi_value::array(keys), abi_value::boolean(true)});
  return abi_value::tuple({id, registry_info(f, id), product, abi_value::array(values)});
}

/// The offset and the limit are the arguments from `first` on. The second value tells whether more follow.
abi_values registry_page(const frame& f, const abi_reader& in, std::size_t first, bool with_product) {
  const std::uint64_t count = f.state->providers.size(), limit = number_at(in, first + 1);
  abi_values page;
  auto last = std::min(count, number_at(in, first));
  while (last < count && page.size() < limit) {
    ++last;
    page.push_back(with_product ? info_with_product(f, last) : abi_value{last});
  }
  return {abi_value::array(page), abi_value::boolean(!page.empty() && last < count)};
}

} // namespace

method_table registry_methods() {
  method_table table;
  table.add("getProvider(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{info_with_id(f, registered_id(f, in))}; });
  table.add("getProviderByAddress(address)", [](frame& f, const abi_reader& in) {
    return abi_values{info_with_id(f, f.state->provider_id_of(in.address(0)))};
  });
  table.add("getProviderIdByAddress(address)",
            [](frame& f, const abi_reader& in) { return abi_values{f.state->provider_id_of(in.address(0))}; });
  table.add("getProviderWithProduct(uint256,uint8)", [](frame& f, const abi_reader& in) {
    if (!in.word(1).zero())
      throw revert{}; // PDP is the only product
    return abi_values{info_with_product(f, registered_id(f, in))};
  });
  table.add("getProvidersByProductType(uint8,bool,uint256,uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{abi_value::tuple(registry_page(f, in, 2, true))}; });
  table.add("getAllActiveProviders(uint256,uint256)",
            [](frame& f, const abi_reader& in) { return registry_page(f, in, 0, false); });
  table.add("getProviderCount()", [](frame& f, const abi_reader&) { return abi_values{f.state->providers.size()}; });
  table.add("isProviderActive(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{abi_value::boolean(registered_id(f, in) != 0)}; });
  return table;
}

method_table endorsement_methods() {
  method_table table;
  table.add("getProviderIds()", [](frame& f, const abi_reader&) { return abi_values{number_list(f.state->endorsed)}; });
  table.add("addProviderId(uint256)", [](frame& f, const abi_reader& in) {
    require_owner(f);
    if (std::ranges::count(f.state->endorsed, number_at(in, 0)) == 0)
      f.state.edit().endorsed.push_back(number_at(in, 0));
    return abi_values{};
  });
  table.add("removeProviderId(uint256)", [](frame& f, const abi_reader& in) {
    require_owner(f);
    if (!swap_remove(f.state.edit().endorsed, number_at(in, 0)))
      revert_with("ProviderIdNotFound(uint256)", {in.word(0)});
    return abi_values{};
  });
  return table;
}

} // namespace weir::devnet::contracts
