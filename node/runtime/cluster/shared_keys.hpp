#pragma once
// Shares the wallet keys, the seed and the IPNS keys between the members. Each is a record, encrypted with the
// cluster's secret, that is committed together with the record that needs the key. Every member copies it to its own
// key files. Any thread may use it.
#include "storage/filecoin/keystore.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::cluster {

class shared_keys {
public:
  shared_keys(bytes_view cluster_secret, filecoin::keystore wallet, const std::filesystem::path& data,
              std::shared_ptr<records::record_store> store);

  /// Adds every key of this node to the transaction.
  status share_all(records::transaction_builder& t) const;
  /// Adds the seed and the keys of the addresses and IPNS names that the transaction creates, and removes those that it
  /// deletes.
  status share_for(transaction& t) const;

  /// Writes the key files that are missing. The seed of a leader is left alone, because its wallet is ahead.
  void install(const committed& applied, bool is_leader) const;
  status install_all() const;

private:
  status share_wallet(records::transaction_builder& t, const address& of) const;
  status share_seed(records::transaction_builder& t) const;
  status share_name(records::transaction_builder& t, const std::string& name) const;
  status share_missing(records::transaction_builder& t) const;
  status share_change(records::transaction_builder& t, const mutation& m) const;
  status install_key(const std::string& name, const std::optional<std::string>& encoded) const;

  filecoin::key_lock lock_;
  mutable filecoin::keystore wallet_; ///< has no state outside its files
  std::filesystem::path ipns_folder_;
  std::shared_ptr<records::record_store> store_;
};

} // namespace weir::cluster
