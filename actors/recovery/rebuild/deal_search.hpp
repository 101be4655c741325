#pragma once
// Finds the addresses of a seed on chain, and collects their deals.
#include "actors/recovery/rebuild/sources.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/records/reader.hpp"

#include <set>

namespace weir::recovery {

/// The deal holds its piece, or can still become active.
bool is_live(const chain_deal& d, const sources& chain);

/// A piece in a warm set that has not ended.
struct listed_copy {
  const warm::stored_set* in = nullptr;
  warm::stored_piece stored;
  std::uint64_t padded_size = 0, size = 0;
};

/// The value of `warm::node_key`, which is the same in all sets of one node.
std::string node_tag_of(const warm::stored_set& listed);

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

  /// Lists the warm sets of the account. Call it once. A chain without Warm Storage has none.
  status add_warm_payer(const eth_address& payer);
  /// Gives the URL to the provider whose sets it knows. errc::not_found if it knows none.
  status add_provider_url(const std::string& url);
  /// Forgets the sets for which `is_other` holds, and their copies. Returns whether there were any.
  bool drop_warm_sets(const std::function<bool(const warm::stored_set&)>& is_other);

  bool has_warm_storage() const { return has_warm_storage_; }
  const std::vector<warm::stored_set>& warm_sets() const { return warm_sets_; }
  /// By the piece's CID of version 1.
  const std::map<cid, std::vector<listed_copy>>& warm_copies() const { return warm_copies_; }
  const token_amount& warm_tib_price() const { return warm_tib_price_; }
  /// The chain node refused to list the market's deals, and the search went on because there are warm copies.
  bool is_market_unlisted() const { return is_market_unlisted_; }

  /// The funds that the market has locked for the client beyond the price of the deals that were found.
  result<token_amount> unexplained_funds(const address& client_id) const;

  const client_keys& clients() const { return clients_; }
  const std::map<deal_id, chain_deal>& deals() const { return deals_; }
  /// The index after the last address of the seed that the chain knows.
  std::uint32_t used_keys() const { return used_keys_; }

private:
  result<bool> look_up(const address& key);
  void list_warm_copies();

  const sources& from_;
  client_keys clients_, unlisted_;
  std::set<address> asked_clients_;
  std::set<deal_id> absent_;
  std::map<deal_id, chain_deal> deals_;
  std::uint32_t used_keys_ = 0;
  std::vector<warm::stored_set> warm_sets_;
  std::map<cid, std::vector<listed_copy>> warm_copies_;
  token_amount warm_tib_price_;
  bool has_warm_storage_ = false, is_market_unlisted_ = false;
};

} // namespace weir::recovery
