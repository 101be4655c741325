#pragma once
// Ethereum accounts: the key from the seed words, its address, signatures and their signers.
#include "messages/types/ethereum.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::ethereum {

/// The first account of every Ethereum wallet.
inline constexpr std::string_view account_path = "m/44'/60'/0'/0/0";

/// The key at `account_path`. errc::malformed for invalid words.
result<filecoin::secret_key> account_key(const std::string& seed_words);

/// `to_filecoin()` of it is the f410 address. The key's f1 address is another account.
eth_address address_of(const filecoin::secret_key& key);

struct ecdsa_signature {
  uint256 r, s;
  std::uint8_t parity = 0; ///< 0 or 1

  /// r, s and v, which is 27 or 28: the form that contracts take.
  bytes to_bytes() const;
  /// Also accepts a v of 0 or 1. errc::signature.
  static result<ecdsa_signature> from_bytes(bytes_view data);

  friend bool operator==(const ecdsa_signature&, const ecdsa_signature&) = default;
};

/// What a wallet signs for `personal_sign` (EIP-191).
uint256 personal_digest(bytes_view message);

/// Deterministic (RFC 6979), with the low s.
ecdsa_signature sign_digest(const filecoin::secret_key& key, const uint256& digest);
/// errc::signature for an invalid signature or a high s. A signature of another digest gives another address.
result<eth_address> recover_signer(const uint256& digest, const ecdsa_signature& signature);

} // namespace weir::ethereum
