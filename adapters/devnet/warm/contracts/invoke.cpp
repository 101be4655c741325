#include "adapters/devnet/warm/contracts/frame.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

constexpr std::size_t max_multicall_size = 4096;

/// Multicall3. It does not call itself, which bounds the depth.
abi_values aggregate_calls(frame& f, const abi_reader& in) {
  const auto calls = in.array(0);
  if (calls.size() > max_multicall_size || f.sender == addresses().multicall)
    revert_saying("The devnet's multicall takes at most 4096 calls and cannot be nested.");
  abi_values results;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto one = calls.tuple(i);
    const auto done = invoke(f.state, f.block, addresses().multicall, one.address(0), one.blob(2));
    if (done.reverted && !one.boolean(1))
      revert_saying("Multicall3: call failed");
    results.push_back(abi_value::tuple(
        {abi_value::boolean(!done.reverted), abi_value::blob(done.reverted ? done.reverted->data : done.returned)}));
  }
  return {abi_value::array(results)};
}

method_table multicall_methods() {
  method_table table;
  table.add("aggregate3((address,bool,bytes)[])", aggregate_calls);
  table.add("getBlockNumber()", [](frame& f, const abi_reader&) { return abi_values{f.now()}; });
  table.add("getCurrentBlockTimestamp()", [](frame& f, const abi_reader&) { return abi_values{f.block.timestamp}; });
  return table;
}

const method_table* methods_at(const contract_state& state, const eth_address& at) {
  static const method_table view = view_methods();
  static const std::map<eth_address, method_table> fixed{
      {addresses().service, service_methods()},    {addresses().endorsements, endorsement_methods()},
      {addresses().verifier, verifier_methods()},  {addresses().pay, pay_methods()},
      {addresses().registry, registry_methods()},  {addresses().token, token_methods()},
      {addresses().multicall, multicall_methods()}};
  if (at == state.view_address())
    return &view;
  auto found = fixed.find(at);
  return found == fixed.end() ? nullptr : &found->second;
}

} // namespace

bool is_contract(const contract_state& state, const eth_address& at) {
  return methods_at(state, at) != nullptr;
}

call_result invoke(shared_state& state, const block_context& block, const eth_address& sender, const eth_address& to,
                   bytes_view call_data) {
  const auto* methods = methods_at(*state, to);
  if (methods == nullptr)
    return {};
  ethereum::abi_selector selector{};
  if (call_data.size() < selector.size())
    return {{}, revert{}};
  std::copy_n(call_data.begin(), selector.size(), selector.begin());
  const auto* method = methods->find(selector);
  if (method == nullptr && to == addresses().service && state->serves_views)
    method = methods_at(*state, state->view_address())->find(selector);
  if (method == nullptr)
    return {{}, revert{}};
  const abi_reader in{call_data.subspan(selector.size())};
  frame f{state, block, sender};
  try {
    auto returned = ethereum::abi_encode((*method)(f, in));
    require_decoded(in);
    state = std::move(f.state);
    return {std::move(returned), {}};
  } catch (const revert& reverted) {
    return {{}, in.check() ? reverted : revert{}};
  }
}

} // namespace weir::devnet::contracts
