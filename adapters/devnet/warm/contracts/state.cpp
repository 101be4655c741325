#include "adapters/devnet/warm/contracts/state.hpp"

#include "storage/ethereum/keccak.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

/// The one provider that is its own payee. The Synapse SDK 0.41 can store only with such a provider.
constexpr std::uint64_t self_paid_provider = 5;

eth_address address_from_hex(std::string_view digits) {
  eth_address out;
  std::ranges::copy(from_hex(digits).value_or(bytes{}), out.data.begin());
  return out;
}

/// An address that has no known key.
eth_address address_from_hash(bytes_view data) {
  eth_address out;
  std::copy_n(ethereum::keccak_256(data).data.begin(), out.data.size(), out.data.begin());
  return out;
}

token_amount micro(std::uint64_t millionths) {
  return token_amount{millionths * 1'000'000'000'000};
}

warm::price_list initial_prices() {
  return {.per_tib_month = micro(2'500'000),
          .per_set_month = micro(24'000),
          .create_fee = micro(25'000),
          .add_fee = micro(500),
          .add_fee_per_piece = micro(300),
          .removal_fee = micro(2'000),
          .termination_fee = micro(1'120),
          .reserve = micro(100'000),
          .reserve_threshold = micro(5'000),
          .lockup_epochs = warm::epochs_per_month};
}

/// Since 1.4.0.
warm::price_list current_prices() {
  return {.per_tib_month = micro(2'500'000),
          .per_set_month = micro(120'000),
          .create_fee = micro(25'000),
          .add_fee = micro(8'000),
          .add_fee_per_piece = micro(3'000),
          .removal_fee = micro(7'000),
          .termination_fee = micro(6'000),
          .reserve = micro(500'000),
          .reserve_threshold = micro(25'000),
          .lockup_epochs = warm::epochs_per_month};
}

} // namespace

bool data_set::is_proven(std::uint64_t period) const {
  return std::ranges::any_of(proven, [period](const period_range& r) { return r.first <= period && period < r.end; });
}

eth_address contract_state::view_address() const {
  auto view = addresses().service;
  view.data.front() = 0x71;
  view.data.back() = upgrades;
  return view;
}

std::uint64_t contract_state::provider_id_of(const eth_address& account) const {
  for (const auto& [id, registered] : providers)
    if (registered.account == account)
      return id;
  return 0;
}

const contract_addresses& addresses() {
  static const contract_addresses all{.service = address_from_hex("02925630df557f957f70e112ba06e50965417ca0"),
                                      .endorsements = address_from_hex("aa2f7cfc7ecac616ec9c1f6d700fad19087fac84"),
                                      .verifier = address_from_hex("85e366cf9dd2c0ae37e963d9556f5f4718d6417c"),
                                      .pay = address_from_hex("09a0fdc2723fad1a7b8e3e00ee5df73841df55a0"),
                                      .registry = address_from_hex("839e5c9988e4e9977d40708d0094103c0839ac9d"),
                                      .token = address_from_hex("b3042734b608a1b16e9e86b374a3f3e389b4cdf0"),
                                      .multicall = address_from_hex("ca11bde05977b3631167028862be2a173976ca11")};
  return all;
}

std::optional<service_release> find_release(std::string_view version) {
  if (version == "1.3.1")
    return service_release{initial_prices(), false};
  if (version == "1.4.0" || version == "1.5.0" || version == "1.6.0")
    return service_release{current_prices(), version != "1.4.0"};
  return std::nullopt;
}

void install_release(contract_state& state, std::string_view version) {
  const auto release = find_release(version).value_or(service_release{});
  state.version = version;
  state.prices = release.prices;
  state.serves_views = release.serves_views;
}

shared_state deploy(const eth_address& owner, const std::vector<eth_address>& providers, bool mainnet_periods) {
  shared_state deployed;
  auto& state = deployed.edit();
  state.owner = owner;
  state.proving_period = mainnet_periods ? 2880 : 240;
  state.challenge_window = mainnet_periods ? 60 : 20;
  state.version = "1.3.1";
  state.prices = initial_prices();
  for (std::uint64_t id = 1; id <= providers.size(); ++id) {
    // The payee differs from the account, so a permission that names the wrong one fails.
    const auto& account = providers[id - 1];
    state.providers[id] = {account, id == self_paid_provider ? account : address_from_hash(account.data)};
    if (id < providers.size())
      state.approved.push_back(id);
    if (id <= 2)
      state.endorsed.push_back(id);
  }
  return deployed;
}

std::string provider_name(std::uint64_t id) {
  return "warm" + std::to_string(id);
}

} // namespace weir::devnet::contracts
