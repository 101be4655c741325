#include "adapters/devnet/warm/contracts/frame.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

void revert_with(std::string_view signature, const abi_values& arguments) {
  throw revert{ethereum::abi_call(signature, arguments), std::string{signature.substr(0, signature.find('('))}};
}

void revert_saying(std::string_view text) {
  throw revert{ethereum::abi_call("Error(string)", {abi_value::text(text)}), "Error(" + std::string{text} + ")"};
}

void revert_overflow() {
  constexpr std::uint64_t arithmetic_panic = 0x11;
  throw revert{ethereum::abi_call("Panic(uint256)", {arithmetic_panic}), "ArithmeticOverflow()"};
}

void require_decoded(const abi_reader& in) {
  if (!in.check())
    throw revert{};
}

void require_owner(const frame& f) {
  if (f.sender != f.state->owner)
    revert_with("OwnableUnauthorizedAccount(address)", {f.sender});
}

uint256 word_of(const token_amount& amount) {
  auto word = uint256::from_amount(amount);
  if (!word)
    revert_overflow();
  return *word;
}

std::uint64_t number_at(const abi_reader& in, std::size_t index) {
  return in.word(index).u64().value_or(UINT64_MAX);
}

abi_value number_list(const std::vector<std::uint64_t>& numbers) {
  return abi_value::array(abi_values(numbers.begin(), numbers.end()));
}

std::vector<std::uint64_t> page_of(const std::vector<std::uint64_t>& all, std::uint64_t offset, std::uint64_t limit) {
  std::vector<std::uint64_t> page;
  for (auto i = offset; i < all.size() && (limit == 0 || page.size() < limit); ++i)
    page.push_back(all[i]);
  return page;
}

bool swap_remove(std::vector<std::uint64_t>& numbers, std::uint64_t number) {
  auto found = std::ranges::find(numbers, number);
  if (found == numbers.end())
    return false;
  *found = numbers.back();
  numbers.pop_back();
  return true;
}

void method_table::add(std::string_view signature, contract_method method) {
  methods_[ethereum::selector_of(signature)] = std::move(method);
}

void method_table::constant(std::string_view signature, const abi_value& value) {
  add(signature, [value](frame&, const abi_reader&) { return abi_values{value}; });
}

const contract_method* method_table::find(const ethereum::abi_selector& selector) const {
  auto found = methods_.find(selector);
  return found == methods_.end() ? nullptr : &found->second;
}

} // namespace weir::devnet::contracts
