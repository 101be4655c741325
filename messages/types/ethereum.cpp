#include "messages/types/ethereum.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::uint8_t eth_address_manager = 10; ///< the namespace of f410 addresses
constexpr std::size_t id_mask_size = 12;         ///< 0xff and eleven zero bytes precede a masked id

bytes_view without_leading_zeros(bytes_view data) {
  while (!data.empty() && data.front() == 0)
    data = data.subspan(1);
  return data;
}

bool has_id_mask(const eth_address& of) {
  return of.data[0] == 0xff && without_leading_zeros(bytes_view{of.data}.subspan(1, id_mask_size - 1)).empty();
}

} // namespace

uint256 uint256::of(std::uint64_t number) {
  uint256 out;
  for (std::size_t i = 0; i < 8; ++i)
    out.data[31 - i] = static_cast<std::uint8_t>(number >> (8 * i));
  return out;
}

uint256 uint256::max() {
  uint256 out;
  out.data.fill(0xff);
  return out;
}

result<uint256> uint256::from_amount(const token_amount& amount) {
  if (amount.negative())
    return fail(errc::invalid_argument, "The amount must not be negative.", amount.decimal());
  const auto encoded = amount.to_chain(); // empty, or a sign byte and the magnitude
  return from_bytes(bytes_view{encoded}.subspan(encoded.empty() ? 0 : 1));
}

result<uint256> uint256::from_bytes(bytes_view big_endian) {
  const auto digits = without_leading_zeros(big_endian);
  uint256 out;
  if (digits.size() > out.data.size())
    return fail(errc::invalid_argument, "The number is too large.", {}, "256 bits");
  std::ranges::copy_backward(digits, out.data.end());
  return out;
}

std::optional<std::uint64_t> uint256::u64() const {
  const auto digits = significant_bytes();
  if (digits.size() > 8)
    return std::nullopt;
  std::uint64_t number = 0;
  for (const auto digit : digits)
    number = number << 8 | digit;
  return number;
}

token_amount uint256::amount() const {
  const auto digits = significant_bytes();
  if (digits.empty())
    return {};
  bytes encoded(1 + digits.size());
  std::ranges::copy(digits, encoded.begin() + 1);
  return *token_amount::from_chain(encoded);
}

bytes_view uint256::significant_bytes() const {
  return without_leading_zeros(data);
}

result<eth_address> eth_address::from_filecoin(const address& of) {
  eth_address out;
  if (!of.empty() && of.kind() == address::protocol::id) {
    const auto id = uint256::of(of.id());
    std::copy(id.data.end() - 8, id.data.end(), out.data.begin() + id_mask_size);
    out.data[0] = 0xff;
    return out;
  }
  if (!of.empty() && of.kind() == address::protocol::delegated && of.payload().size() == 1 + out.data.size()
      && of.payload()[0] == eth_address_manager) {
    std::ranges::copy(of.payload().subspan(1), out.data.begin());
    if (!has_id_mask(out))
      return out;
  }
  return fail(errc::invalid_argument, "The address has no 0x form. Use an f410 or an id address.");
}

address eth_address::to_filecoin() const {
  if (has_id_mask(*this))
    return address::from_id(*uint256::from_bytes(bytes_view{data}.subspan(id_mask_size))->u64());
  std::array<std::uint8_t, 22> binary{static_cast<std::uint8_t>(address::protocol::delegated), eth_address_manager};
  std::ranges::copy(data, binary.begin() + 2);
  return *address::from_bytes(binary);
}

} // namespace weir
