#pragma once
// Finds the addresses of a seed on chain, and collects their deals.
#include "actors/recovery/rebuild/sources.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/reader.hpp"

#include <set>

namespace weir::recovery {

/// The deal holds its piece, or can still become active.
bool is_live(const chain_deal& d, const sources& chain);

class deal_search {
public:
  explicit deal_search(const sources& from) : from_{from} {}

  /// Adds the seed's addresses until 20 in a row are unknown to the chain.
  status add_seed(const filecoin::key_line& line);
  /// Skips an address that the chain does not know.
  status add_client(const address& key);
  /// Does nothing for a deal that is not on chain.
  status add_deal(deal_id id);
  /// Lists the deals of the clients that were added since the last call.
  status list_new_clients();
  /// Adds the wallet addresses of a store with their deals, and each of its deals that has not ended.
  status add_recorded(const records::reader& state);

  /// The funds that the market has locked for the client beyond the price of the deals that were found.
  result<token_amount> unexplained_funds(const address& client_id) const;

  const client_keys& clients() const { return clients_; }
  const std::map<deal_id, chain_deal>& deals() const { return deals_; }
  /// The index after the last address of the seed that the chain knows.
  std::uint32_t used_keys() const { return used_keys_; }

private:
  result<bool> look_up(const address& key);

  const sources& from_;
  client_keys clients_, unlisted_;
  std::set<address> asked_clients_;
  std::set<deal_id> absent_;
  std::map<deal_id, chain_deal> deals_;
  std::uint32_t used_keys_ = 0;
};

} // namespace weir::recovery
