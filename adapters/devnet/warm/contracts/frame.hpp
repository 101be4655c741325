#pragma once
// What the simulated contracts are written with. A method throws `revert`, which `invoke` catches.
#include "adapters/devnet/warm/contracts/invoke.hpp"
#include "storage/ethereum/abi.hpp"

namespace weir::devnet::contracts {

using ethereum::abi_reader;
using ethereum::abi_value;
using abi_values = std::vector<abi_value>;

/// One call. Its changes go to `state`, a copy that the caller keeps only if the call succeeds.
struct frame {
  shared_state state;
  const block_context& block;
  eth_address sender;

  std::uint64_t now() const { return block.number; }
};

/// Reverts with a custom error, such as "InvalidDataSetId(uint256)".
[[noreturn]] void revert_with(std::string_view signature, const abi_values& arguments = {});
/// Reverts with `Error(string)`.
[[noreturn]] void revert_saying(std::string_view text);
/// Reverts as Solidity's checked arithmetic does.
[[noreturn]] void revert_overflow();
/// Reverts without data, as `abi.decode` does, if a read has failed.
void require_decoded(const abi_reader& in);
void require_owner(const frame& f);

/// Reverts if the amount is negative or has more than 256 bits.
uint256 word_of(const token_amount& amount);
/// An id, epoch or count. A larger one than 64 bits hold becomes the largest, which nothing has.
std::uint64_t number_at(const abi_reader& in, std::size_t index);
abi_value number_list(const std::vector<std::uint64_t>& numbers);
/// A limit of 0 means all.
std::vector<std::uint64_t> page_of(const std::vector<std::uint64_t>& all, std::uint64_t offset, std::uint64_t limit);
/// Removes a number by moving the last one to its place, as the contracts do. False if it is absent.
bool swap_remove(std::vector<std::uint64_t>& numbers, std::uint64_t number);

using contract_method = std::function<abi_values(frame&, const abi_reader&)>;

class method_table {
public:
  void add(std::string_view signature, contract_method method);
  /// A getter that always returns this value.
  void constant(std::string_view signature, const abi_value& value);
  const contract_method* find(const ethereum::abi_selector& selector) const;

private:
  std::map<ethereum::abi_selector, contract_method> methods_;
};

method_table token_methods();
method_table pay_methods();
method_table registry_methods();
method_table endorsement_methods();
method_table service_methods();
method_table view_methods();
method_table verifier_methods();

// The token's functions that Pay calls.
void transfer_tokens(frame& f, const eth_address& from, const eth_address& to, const token_amount& amount);
void transfer_allowed_tokens(frame& f, const eth_address& spender, const eth_address& from, const eth_address& to,
                             const token_amount& amount);
/// Reads the value, the deadline, v, r and s from the arguments 2 to 6.
void apply_permit(frame& f, const eth_address& owner, const eth_address& spender, const abi_reader& in);

} // namespace weir::devnet::contracts
