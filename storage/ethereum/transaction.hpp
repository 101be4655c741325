#pragma once
// EIP-1559 transactions, and the Filecoin messages that stand for them (FIP-0055). Weir neither creates contracts nor
// uses access lists.
#include "storage/ethereum/account.hpp"

namespace weir::ethereum {

/// The method `InvokeContract`. Lotus uses it for every transaction with a recipient, also for a plain transfer.
inline constexpr std::uint64_t invoke_contract_method = 3'844'450'837;

struct transaction {
  std::uint64_t chain_id = 0, nonce = 0;
  uint256 gas_premium, gas_fee_cap;
  std::uint64_t gas_limit = 0;
  eth_address to;
  uint256 value;
  bytes data;

  friend bool operator==(const transaction&, const transaction&) = default;
};

struct signed_transaction {
  transaction body;
  ecdsa_signature signature;

  friend bool operator==(const signed_transaction&, const signed_transaction&) = default;
};

uint256 signing_digest(const transaction& body);
signed_transaction sign_transaction(const filecoin::secret_key& key, transaction body);
/// errc::signature.
result<eth_address> sender_of(const signed_transaction& sent);

/// What `eth_sendRawTransaction` takes. Its Keccak-256 is the transaction's hash.
bytes encode_transaction(const signed_transaction& sent);
/// errc::malformed; errc::unsupported for another type, an access list or a contract creation.
result<signed_transaction> decode_transaction(bytes_view raw);

/// The `params` of a message with this call data: a CBOR byte string, or nothing for no data.
bytes invoke_params(bytes_view call_data);

/// Signs a message for `MpoolPush`, with a signature of type 3. It must be from the key's f410 address, to an f410 or
/// id address, with `invoke_contract_method` and `invoke_params`; otherwise errc::invalid_argument.
result<filecoin::signed_message> sign_message(const filecoin::secret_key& key, filecoin::message message,
                                              std::uint64_t chain_id);
/// The transaction that a message stands for, verified as Lotus does. errc::invalid_argument, errc::signature.
result<signed_transaction> verify_message(const filecoin::signed_message& message, std::uint64_t chain_id);
/// The message that Lotus makes of a raw transaction. errc::signature, errc::invalid_argument.
result<filecoin::signed_message> message_of(const signed_transaction& sent);

} // namespace weir::ethereum
