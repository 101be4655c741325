#include "adapters/devnet/chain/fevm.hpp"

#include "storage/ethereum/transaction.hpp"

namespace weir::devnet {

eth_address eth_address_of(const ledger& state, std::uint64_t id) {
  if (const auto* known = state.accounts.find(id); known && !known->key.empty())
    if (auto delegated = eth_address::from_filecoin(known->key))
      return *delegated;
  return eth_address::from_filecoin(address::from_id(id)).value_or({});
}

contracts::block_context block_at(const chain_params& params, epoch height) {
  return {.number = static_cast<std::uint64_t>(height.value),
          .timestamp = static_cast<std::uint64_t>(params.genesis_time + height.value * epoch_seconds)};
}

std::optional<bytes> unwrap_evm_bytes(bytes_view cbor) {
  if (cbor.empty())
    return bytes{};
  filecoin::cbor_reader in{cbor};
  auto data = to_bytes(in.byte_string());
  if (!in.finish())
    return std::nullopt;
  return data;
}

outcome call_contract(execution& x, const call& c) {
  const auto data = unwrap_evm_bytes(c.message.params);
  if (!data)
    return {exit_code::serialization, {}};
  const auto to = eth_address_of(x.state, c.to);
  if (!c.message.value.zero() && contracts::is_contract(*x.state.evm, to))
    return {exit_code_reverted, {}}; // no method is payable
  const auto done =
      contracts::invoke(x.state.evm, block_at(x.params, x.now), eth_address_of(x.state, c.from), to, *data);
  if (done.reverted)
    return {exit_code_reverted, ethereum::invoke_params(done.reverted->data)};
  return {exit_code::ok, ethereum::invoke_params(done.returned)};
}

std::optional<contracts::revert> predict_revert(const chain_state& chain, const filecoin::message& m) {
  ledger state = chain.state();
  const auto from = state.lookup(m.from);
  const auto to = eth_address::from_filecoin(m.to);
  if (m.method != ethereum::invoke_contract_method || !from || !to || !contracts::is_contract(*state.evm, *to))
    return std::nullopt;
  const auto data = unwrap_evm_bytes(m.params);
  if (!data || !m.value.zero())
    return contracts::revert{};
  execution x{chain.params(), state, state.height + 1, {}};
  run_cron(x);
  for (const auto& pending : chain.pool().all())
    if (state.lookup(pending.msg.from) == from && (m.nonce == 0 || pending.msg.nonce < m.nonce))
      apply(x, pending.msg, {});
  return contracts::invoke(state.evm, block_at(x.params, x.now), eth_address_of(state, *from), *to, *data).reverted;
}

std::string revert_message(const contracts::revert& reverted) {
  return "message execution failed (exit=[33], revert reason=[" + reverted.reason
         + "], vm error=[contract reverted (33)])";
}

} // namespace weir::devnet
