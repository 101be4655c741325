#pragma once
// What a recovery reads from outside: the chain, the providers and vaults. Every function blocks, and has done its own
// retries.
#include "actors/recovery/rebuild/vault_listing.hpp"
#include "actors/store/piece_reader/provider_link.hpp"
#include "messages/actors/chain.hpp"
#include "messages/types/warm.hpp"

#include <functional>
#include <map>

namespace weir::recovery {

/// The key address of each client, by its id address.
using client_keys = std::map<address, address>;

struct sources {
  std::string network;
  epoch head = no_epoch, finalized = no_epoch;
  unix_ms time;

  /// These three are errc::not_found for what the chain does not have.
  std::function<result<address>(const address&)> lookup_id;
  std::function<result<std::uint64_t>(const address&)> next_nonce;
  std::function<result<chain_deal>(deal_id)> get_deal;

  std::function<result<address>(const address& id)> account_key;
  std::function<result<market_balance>(const address&)> get_market_balance;
  std::function<result<miner_info>(const address&)> get_miner;
  /// The deals of these clients. Null if the recovery starts from one deal and has no way to list others.
  std::function<result<std::vector<chain_deal>>(const client_keys&)> list_deals;
  /// errc::unsupported if the chain or its node has no Warm Storage.
  std::function<result<std::vector<warm::stored_set>>(const eth_address& payer)> list_warm_sets;
  std::function<result<warm::price_list>()> get_warm_prices;
  provider_link providers;
  std::function<void(const std::string&)> progress;
  std::function<result<warm::account>(const eth_address& payer)> get_warm_account{};
  /// Asks the warm provider at this URL.
  std::function<result<bool>(const std::string& url, std::uint64_t set)> has_warm_set{};

  std::vector<found_vault> vaults{};
  bool has_chain = true; ///< without one, `network` is empty, and the functions find nothing
};

} // namespace weir::recovery
