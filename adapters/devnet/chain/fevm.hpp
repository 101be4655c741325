#pragma once
// Messages with the method InvokeContract, which reach the simulated Warm Storage contracts.
#include "adapters/devnet/chain/chain_state.hpp"
#include "adapters/devnet/warm/contracts/invoke.hpp"

namespace weir::devnet {

/// The exit code of a call that reverted.
inline constexpr std::int64_t exit_code_reverted = 33;

/// An account's f410 address, or else its masked id.
eth_address eth_address_of(const ledger& state, std::uint64_t id);

contracts::block_context block_at(const chain_params& params, epoch height);

/// The bytes in the `params` or the return value of InvokeContract; nothing if they are not a CBOR byte string.
std::optional<bytes> unwrap_evm_bytes(bytes_view cbor);

outcome call_contract(execution& x, const call& c);

/// How the message would revert in the next epoch, after its sender's pending messages with lower nonces. Lotus
/// estimates gas in the same way. A nonce of 0 stands for the sender's next one.
std::optional<contracts::revert> predict_revert(const chain_state& chain, const filecoin::message& m);

/// Lotus' sentence for a call that reverted.
std::string revert_message(const contracts::revert& reverted);

} // namespace weir::devnet
