#include "storage/ethereum/warm_calls.hpp"

#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/typed_data.hpp"

namespace weir::ethereum {

namespace {

/// Appends the three limits that end both forms of an approval.
status append_limits(std::vector<abi_value>& arguments, const warm::allowance& approval) {
  if (approval.max_lockup_epochs < 0)
    return fail(errc::invalid_argument, "The lock-up period must not be negative.");
  WEIR_TRY(const auto rate, uint256::from_amount(approval.rate));
  WEIR_TRY(const auto lockup, uint256::from_amount(approval.lockup));
  arguments.emplace_back(rate);
  arguments.emplace_back(lockup);
  arguments.emplace_back(static_cast<std::uint64_t>(approval.max_lockup_epochs));
  return {};
}

} // namespace

result<contract_call> deposit_call(const filecoin::secret_key& payer, const warm::contracts& at,
                                   const warm::permit_terms& terms, const token_amount& amount, std::uint64_t deadline,
                                   const std::optional<warm::allowance>& approval) {
  WEIR_TRY(const auto value, uint256::from_amount(amount));
  const auto owner = address_of(payer);
  const auto domain = domain_separator(terms.token_name, terms.token_version, at.chain_id, at.token);
  const auto permit =
      sign_digest(payer, permit_digest(domain, owner, at.payments, value, terms.nonce, uint256::of(deadline)));
  const std::uint64_t v = permit.to_bytes().back();
  std::vector<abi_value> arguments{at.token, owner, value, deadline, v, permit.r, permit.s};
  if (!approval)
    return contract_call{
        at.payments, abi_call("depositWithPermit(address,address,uint256,uint256,uint8,bytes32,bytes32)", arguments)};
  arguments.emplace_back(at.service);
  WEIR_CHECK(append_limits(arguments, *approval));
  return contract_call{at.payments, abi_call("depositWithPermitAndApproveOperator(address,address,uint256,uint256,"
                                             "uint8,bytes32,bytes32,address,uint256,uint256,uint256)",
                                             arguments)};
}

result<contract_call> approval_call(const warm::contracts& at, const warm::allowance& approval) {
  std::vector<abi_value> arguments{at.token, at.service, abi_value::boolean(approval.approved)};
  WEIR_CHECK(append_limits(arguments, approval));
  return contract_call{at.payments,
                       abi_call("setOperatorApproval(address,address,bool,uint256,uint256,uint256)", arguments)};
}

result<contract_call> withdrawal_call(const warm::contracts& at, const token_amount& amount) {
  WEIR_TRY(const auto value, uint256::from_amount(amount));
  return contract_call{at.payments, abi_call("withdraw(address,uint256)", {at.token, value})};
}

result<contract_call> transfer_call(const warm::contracts& at, const eth_address& to, const token_amount& amount) {
  WEIR_TRY(const auto value, uint256::from_amount(amount));
  return contract_call{at.token, abi_call("transfer(address,uint256)", {to, value})};
}

contract_call termination_call(const warm::contracts& at, std::uint64_t set) {
  return {at.service, abi_call("terminateService(uint256,bytes)", {set, abi_value::blob({})})};
}

contract_call settlement_call(const warm::contracts& at, const uint256& rail, epoch until) {
  return {at.payments, abi_call("settleRail(uint256,uint256)", {rail, static_cast<std::uint64_t>(until.value)})};
}

} // namespace weir::ethereum
