#pragma once
// The entry points of the simulated contracts. They are deterministic and do no I/O.
#include "adapters/devnet/warm/contracts/state.hpp"

#include <functional>

namespace weir::devnet::contracts {

struct block_context {
  std::uint64_t number = 0, timestamp = 0;
  /// The `serviceURL` of a provider. Ports can change at a restart, so the URLs are not part of the chain's state,
  /// and only `eth_call` sets this.
  std::function<std::string(std::uint64_t provider)> provider_url = {};
};

struct revert {
  bytes data;
  std::string reason = "none"; ///< the error's name, for messages
};

struct call_result {
  bytes returned;
  std::optional<revert> reverted;
};

bool is_contract(const contract_state& state, const eth_address& at);

/// Changes `state` unless the call reverts. A call to an address without a contract succeeds and returns nothing.
call_result invoke(shared_state& state, const block_context& block, const eth_address& sender, const eth_address& to,
                   bytes_view call_data);

/// Makes the providers' periodic calls that are due up to this epoch, each as of its own epoch: proofs, new proving
/// periods with their removals, settlements, and the end of sets. They need no messages and no tipsets, so advancing
/// the chain by months stays cheap.
void run_providers(shared_state& state, std::uint64_t until);

/// Whether a provider is still working towards the first proofs of a new piece.
bool first_proofs_awaited(const contract_state& state);

} // namespace weir::devnet::contracts
