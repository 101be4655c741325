// The service contract and its view contract. The methods named `devnet…` exist only here, for the owner.
#include "adapters/devnet/warm/contracts/data_sets.hpp"
#include "adapters/devnet/warm/contracts/rails.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

uint256 tenths_of_usdfc(std::uint64_t tenths) {
  return uint256::of(tenths * 100'000'000'000'000'000);
}

bool is_approved_provider(const frame& f, std::uint64_t id) {
  return std::ranges::find(f.state->approved, id) != f.state->approved.end();
}

abi_values set_provider_silent(frame& f, const abi_reader& in) {
  require_owner(f);
  auto& state = f.state.edit();
  const auto id = number_at(in, 0);
  if (!state.providers.contains(id))
    revert_saying("Provider does not exist");
  state.providers[id].silent = in.boolean(1);
  for (auto& [number, set] : state.sets)
    if (set.provider == id)
      set.not_before = std::max(set.not_before, f.now() + 1);
  return {};
}

abi_values upgrade_service(frame& f, const abi_reader& in) {
  require_owner(f);
  auto& state = f.state.edit();
  state.version = in.text(0);
  state.prices.per_tib_month = in.amount(1);
  state.prices.per_set_month = in.amount(2);
  ++state.upgrades;
  return {};
}

abi_values switch_release(frame& f, const abi_reader& in) {
  require_owner(f);
  if (!find_release(in.text(0)))
    revert_saying("The devnet does not have this release.");
  install_release(f.state.edit(), in.text(0));
  return {};
}

/// As if each set of the provider had got and lost that many pieces.
abi_values skip_piece_ids(frame& f, const abi_reader& in) {
  require_owner(f);
  for (auto& [number, set] : f.state.edit().sets)
    if (set.provider == number_at(in, 0))
      set.next_piece += number_at(in, 1);
  return {};
}

void add_owner_methods(method_table& table) {
  table.add("addApprovedProvider(uint256)", [](frame& f, const abi_reader& in) {
    require_owner(f);
    if (is_approved_provider(f, number_at(in, 0)))
      revert_with("ProviderAlreadyApproved(uint256)", {in.word(0)});
    f.state.edit().approved.push_back(number_at(in, 0));
    return abi_values{};
  });
  table.add("devnetUnapproveProvider(uint256)", [](frame& f, const abi_reader& in) {
    require_owner(f);
    if (!swap_remove(f.state.edit().approved, number_at(in, 0)))
      revert_with("ProviderNotInApprovedList(uint256)", {in.word(0)});
    return abi_values{};
  });
  table.add("devnetSetSilent(uint256,bool)", set_provider_silent);
  table.add("devnetUpgrade(string,uint256,uint256)", upgrade_service);
  table.add("devnetInstallRelease(string)", switch_release);
  table.add("devnetWidenRailIds()", [](frame& f, const abi_reader&) {
    require_owner(f);
    auto& state = f.state.edit();
    state.first_wide_rail = std::min(state.first_wide_rail, state.next_rail);
    return abi_values{};
  });
  table.add("devnetSkipPieceIds(uint256,uint256)", skip_piece_ids);
}

/// A set that does not exist is all zeros, except for its id.
abi_value data_set_info(const frame& f, const uint256& id) {
  const auto& set = row_of(f.state->sets, id.u64().value_or(0));
  const auto& provider = row_of(f.state->providers, set.provider);
  const uint256 none;
  return abi_value::tuple({shown_rail_id(f, set.rail), none, none, set.payer, provider.payee, provider.account, none,
                           set.client_id, set.end, set.provider, word_of(set.pending_fees), word_of(set.reserve), id});
}

std::vector<std::uint64_t> payer_set_ids(const frame& f, const abi_reader& in, bool paged) {
  const auto payer = in.address(0); // with a temporary key, GCC 14 wrongly reports a dangling reference
  const auto& all = row_of(f.state->sets_of_payer, payer);
  return paged ? page_of(all, number_at(in, 1), number_at(in, 2)) : all;
}

const data_set& set_or_zeros(const frame& f, const abi_reader& in) {
  return row_of(f.state->sets, number_at(in, 0));
}

void add_set_views(method_table& table) {
  for (const bool paged : {false, true}) {
    const std::string parameters = paged ? "(address,uint256,uint256)" : "(address)";
    table.add("clientDataSets" + parameters,
              [paged](frame& f, const abi_reader& in) { return abi_values{number_list(payer_set_ids(f, in, paged))}; });
    table.add("getClientDataSets" + parameters, [paged](frame& f, const abi_reader& in) {
      abi_values sets;
      for (auto id : payer_set_ids(f, in, paged))
        sets.push_back(data_set_info(f, uint256::of(id)));
      return abi_values{abi_value::array(sets)};
    });
  }
  table.add("getClientDataSetsLength(address)",
            [](frame& f, const abi_reader& in) { return abi_values{payer_set_ids(f, in, false).size()}; });
  table.add("getDataSet(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{data_set_info(f, in.word(0))}; });
  table.add("getAllDataSetMetadata(uint256)", [](frame& f, const abi_reader& in) {
    abi_values keys, values;
    for (const auto& entry : set_or_zeros(f, in).metadata) {
      keys.push_back(abi_value::text(entry.key));
      values.push_back(abi_value::text(entry.value));
    }
    return abi_values{abi_value::array(keys), abi_value::array(values)};
  });
  table.add("getDataSetMetadata(uint256,string)", [](frame& f, const abi_reader& in) {
    const auto key = in.text(1);
    for (const auto& entry : set_or_zeros(f, in).metadata)
      if (entry.key == key)
        return abi_values{abi_value::boolean(true), abi_value::text(entry.value)};
    return abi_values{abi_value::boolean(false), abi_value::text("")};
  });
  table.add("clientNonces(address,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{row_of(*f.state->client_nonces, {in.address(0), in.word(1)})};
  });
}

void add_proving_views(method_table& table) {
  table.add("getPDPConfig()", [](frame& f, const abi_reader&) {
    const auto period = f.state->proving_period, window = f.state->challenge_window;
    constexpr std::uint64_t challenges = 5;
    return abi_values{period, window, challenges, f.now() + period - window};
  });
  table.add("provingActivationEpoch(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{set_or_zeros(f, in).activation}; });
  table.add("provingDeadline(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{set_or_zeros(f, in).deadline}; });
  table.add("provenPeriods(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{abi_value::boolean(set_or_zeros(f, in).is_proven(number_at(in, 1)))};
  });
  // A provider falls silent in the most misleading way: right after a proof, so that the flag is never cleared.
  table.add("provenThisPeriod(uint256)", [](frame& f, const abi_reader& in) {
    const auto& set = set_or_zeros(f, in);
    const bool stale = row_of(f.state->providers, set.provider).silent && !set.proven.empty();
    return abi_values{abi_value::boolean(set.proven_this_period || stale)};
  });
  table.add("getDataSetStatus(uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{abi_value::boolean(set_or_zeros(f, in).activation != 0)};
  });
}

abi_values price_list_values(frame& f, const abi_reader&) {
  const auto& p = f.state->prices;
  constexpr std::uint64_t cdn_lockup_period = 5 * epochs_per_day;
  return {addresses().token,
          word_of(p.per_tib_month),
          word_of(p.per_set_month),
          tenths_of_usdfc(70),
          tenths_of_usdfc(70),
          word_of(p.create_fee),
          word_of(p.add_fee),
          word_of(p.add_fee_per_piece),
          word_of(p.removal_fee),
          word_of(p.termination_fee),
          word_of(p.reserve),
          word_of(p.reserve_threshold),
          static_cast<std::uint64_t>(p.lockup_epochs),
          tenths_of_usdfc(7),
          tenths_of_usdfc(3),
          cdn_lockup_period};
}

} // namespace

method_table service_methods() {
  method_table table;
  add_owner_methods(table);
  table.constant("pdpVerifierAddress()", addresses().verifier);
  table.constant("paymentsContractAddress()", addresses().pay);
  table.constant("serviceProviderRegistry()", addresses().registry);
  table.constant("usdfcTokenAddress()", addresses().token);
  table.add("owner()", [](frame& f, const abi_reader&) { return abi_values{f.state->owner}; });
  table.add("VERSION()", [](frame& f, const abi_reader&) { return abi_values{abi_value::text(f.state->version)}; });
  table.add("viewContractAddress()", [](frame& f, const abi_reader&) { return abi_values{f.state->view_address()}; });
  table.add("getServicePrice()", [](frame& f, const abi_reader&) {
    const auto& p = f.state->prices;
    return abi_values{word_of(p.per_tib_month), tenths_of_usdfc(70),    tenths_of_usdfc(70),
                      addresses().token,        warm::epochs_per_month, word_of(p.per_set_month)};
  });
  table.add("terminateService(uint256)", [](frame& f, const abi_reader& in) {
    terminate_data_set(f, number_at(in, 0), {});
    return abi_values{};
  });
  table.add("terminateService(uint256,bytes)", [](frame& f, const abi_reader& in) {
    terminate_data_set(f, number_at(in, 0), in.blob(1));
    return abi_values{};
  });
  return table;
}

method_table view_methods() {
  method_table table;
  add_set_views(table);
  add_proving_views(table);
  table.constant("service()", addresses().service);
  table.add("getPriceList()", price_list_values);
  table.add("getApprovedProviders(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{number_list(page_of(f.state->approved, number_at(in, 0), number_at(in, 1)))};
  });
  table.add("getApprovedProvidersLength()",
            [](frame& f, const abi_reader&) { return abi_values{f.state->approved.size()}; });
  table.add("isProviderApproved(uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{abi_value::boolean(is_approved_provider(f, number_at(in, 0)))};
  });
  return table;
}

} // namespace weir::devnet::contracts
