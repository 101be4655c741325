#pragma once
// Creates, imports and records the addresses of the node and of FFS instances, and keeps one of them the default.
#include "actors/filecoin/wallet/fresh_key_scanner.hpp"
#include "actors/filecoin/wallet/wallet_signer.hpp"
#include "actors/model/wallet/requests.hpp"

namespace weir {

class address_book {
public:
  address_book(service& host, const wallet_chain& chain, std::shared_ptr<filecoin::keystore> keys,
               wallet_signer& signer)
      : host_{host}, keys_{std::move(keys)}, signer_{signer}, scanner_{host, chain, keys_} {}

  /// Records the keys whose records were lost in a crash. Only the first call does so, because later a key without a
  /// record may be one that is being created.
  void recover_keys();

  /// Call it before a seed is created, whose addresses need no scan.
  void before_new_seed() { scanner_.before_unscanned_key(); }

  result<wallet_address> find_default() const;
  /// Returns the default address, and creates it if the node has none.
  task<address> ensure_default();
  task<wallet_address> set_default(const set_default_address& q);
  /// If the default address has lost its key, the first of `with_keys` that belongs to the node becomes the default.
  task<nothing> replace_lost_default(const std::vector<address>& with_keys);

  task<wallet_address> create(const create_node_address& q);
  task<wallet_address> create_for_instance(const create_address& q);
  task<wallet_address> import_address(const import_key& q);
  /// Records the addresses of a restored seed, in the order of their indexes. `replaces`: it replaces another seed.
  task<nothing> record_restored(const std::vector<address>& addresses, bool replaces);

private:
  task<wallet_address> add_address(address addr, std::string label);
  task<nothing> record_key(const address& addr, const std::string& label);
  task<nothing> make_default(const address& addr);

  service& host_;
  std::shared_ptr<filecoin::keystore> keys_;
  wallet_signer& signer_;
  fresh_key_scanner scanner_;
  std::vector<task_promise<address>> default_waiters_; ///< wait for the first address's record
  bool has_recovered_keys_ = false;
};

} // namespace weir
