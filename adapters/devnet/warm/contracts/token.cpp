// USDFC: an ERC-20 token with permits (EIP-2612). The contracts' owner can mint it.
#include "adapters/devnet/warm/contracts/frame.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/ethereum/typed_data.hpp"

namespace weir::devnet::contracts {

namespace {

constexpr std::string_view token_name = "USD for Filecoin Community", token_version = "1";

uint256 token_domain() {
  return ethereum::domain_separator(token_name, token_version, chain_id, addresses().token);
}

abi_values mint_tokens(frame& f, const abi_reader& in) {
  require_owner(f);
  auto& balance = f.state.edit().balances[in.address(0)];
  balance = word_of(balance + in.amount(1)).amount();
  return {};
}

} // namespace

void transfer_tokens(frame& f, const eth_address& from, const eth_address& to, const token_amount& amount) {
  auto& balances = f.state.edit().balances;
  if (to.zero())
    revert_saying("ERC20: transfer to the zero address");
  if (balances[from] < amount)
    revert_saying("ERC20: transfer amount exceeds balance");
  balances[from] = balances[from] - amount;
  balances[to] = balances[to] + amount;
}

void transfer_allowed_tokens(frame& f, const eth_address& spender, const eth_address& from, const eth_address& to,
                             const token_amount& amount) {
  transfer_tokens(f, from, to, amount);
  auto& allowed = f.state.edit().token_allowances[{from, spender}];
  if (allowed < amount)
    revert_saying("ERC20: transfer amount exceeds allowance");
  allowed = allowed - amount;
}

void apply_permit(frame& f, const eth_address& owner, const eth_address& spender, const abi_reader& in) {
  auto& state = f.state.edit();
  if (in.word(3) < uint256::of(f.block.timestamp))
    revert_saying("ERC20Permit: expired deadline");
  const auto nonce = uint256::of(state.permit_nonces[owner]++);
  const auto digest = ethereum::permit_digest(token_domain(), owner, spender, in.word(2), nonce, in.word(3));
  const auto v = in.u64(4);
  const auto signer = ethereum::recover_signer(digest, {in.word(5), in.word(6), static_cast<std::uint8_t>(v == 28)});
  if ((v != 27 && v != 28) || !signer || *signer != owner)
    revert_saying("ERC20Permit: invalid signature");
  state.token_allowances[{owner, spender}] = in.amount(2);
}

method_table token_methods() {
  method_table table;
  table.constant("name()", abi_value::text(token_name));
  table.constant("symbol()", abi_value::text("USDFC"));
  table.constant("version()", abi_value::text(token_version));
  table.constant("decimals()", std::uint64_t{18});
  table.constant("DOMAIN_SEPARATOR()", token_domain());
  table.add("balanceOf(address)", [](frame& f, const abi_reader& in) {
    return abi_values{word_of(row_of(f.state->balances, in.address(0)))};
  });
  table.add("nonces(address)",
            [](frame& f, const abi_reader& in) { return abi_values{row_of(f.state->permit_nonces, in.address(0))}; });
  table.add("allowance(address,address)", [](frame& f, const abi_reader& in) {
    return abi_values{word_of(row_of(f.state->token_allowances, {in.address(0), in.address(1)}))};
  });
  table.add("approve(address,uint256)", [](frame& f, const abi_reader& in) {
    f.state.edit().token_allowances[{f.sender, in.address(0)}] = in.amount(1);
    return abi_values{abi_value::boolean(true)};
  });
  table.add("transfer(address,uint256)", [](frame& f, const abi_reader& in) {
    transfer_tokens(f, f.sender, in.address(0), in.amount(1));
    return abi_values{abi_value::boolean(true)};
  });
  table.add("transferFrom(address,address,uint256)", [](frame& f, const abi_reader& in) {
    transfer_allowed_tokens(f, f.sender, in.address(0), in.address(1), in.amount(2));
    return abi_values{abi_value::boolean(true)};
  });
  table.add("permit(address,address,uint256,uint256,uint8,bytes32,bytes32)", [](frame& f, const abi_reader& in) {
    apply_permit(f, in.address(0), in.address(1), in);
    return abi_values{};
  });
  table.add("mint(address,uint256)", mint_tokens);
  return table;
}

} // namespace weir::devnet::contracts
