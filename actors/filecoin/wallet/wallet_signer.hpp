#pragma once
// Signs with a key of the keystore, with the seed's Ethereum account, or through the Lotus node.
#include "actors/filecoin/wallet/wallet_chain.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

/// Whether the Lotus node holds the key. Weir has no BLS keys.
inline bool is_kept_elsewhere(const address& a) {
  return !a.empty() && a.kind() == address::protocol::bls;
}

class wallet_signer {
public:
  wallet_signer(service& host, const wallet_chain& chain, std::shared_ptr<filecoin::keystore> keys)
      : host_{host}, chain_{chain}, keys_{std::move(keys)} {}

  /// Returns the type byte and the data of the signature.
  task<bytes> sign(address signer, bytes message);
  /// Signs a chain message. One from the seed's Ethereum account is signed as an Ethereum transaction.
  task<filecoin::signed_message> sign_message(filecoin::message m);
  /// Fails with errc::not_found if the key of the address is lost.
  status may_sign(const address& addr) const;

private:
  service& host_;
  const wallet_chain& chain_;
  std::shared_ptr<filecoin::keystore> keys_;
};

} // namespace weir
