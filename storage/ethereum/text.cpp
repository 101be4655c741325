#include "storage/ethereum/text.hpp"

#include "storage/ethereum/keccak.hpp"
#include "storage/filecoin/eip55.hpp"

#include <algorithm>

namespace weir::ethereum {

std::string data_text(bytes_view data) {
  return "0x" + to_hex(data);
}

result<bytes> parse_data(std::string_view text) {
  auto data = text.starts_with("0x") ? from_hex(text.substr(2)) : std::nullopt;
  if (!data)
    return fail(errc::malformed, "Expected 0x and an even number of hexadecimal digits.");
  return *std::move(data);
}

std::string quantity_text(const uint256& number) {
  const auto digits = to_hex(number.data);
  return "0x" + digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1));
}

result<uint256> parse_quantity(std::string_view text) {
  std::optional<bytes> digits;
  if (text.starts_with("0x") && text.size() > 2 && text.size() <= 2 + 64)
    digits = from_hex(std::string(text.size() % 2, '0').append(text.substr(2)));
  if (!digits)
    return fail(errc::malformed, "Expected 0x and 1 to 64 hexadecimal digits.");
  return uint256::from_bytes(*digits);
}

std::string address_text(const eth_address& of) {
  auto digits = to_hex(of.data);
  const auto hash = keccak_256(as_bytes(digits));
  for (std::size_t i = 0; i < digits.size(); ++i)
    if (digits[i] >= 'a' && (hash.data[i / 2] & (i % 2 == 0 ? 0x80U : 0x08U)) != 0)
      digits[i] = static_cast<char>(digits[i] - 'a' + 'A');
  return "0x" + digits;
}

result<eth_address> parse_address(std::string_view text) {
  eth_address out;
  const auto data = parse_data(text);
  if (!data || data->size() != out.data.size())
    return fail(errc::malformed, "A 0x address must have 40 hexadecimal digits.");
  if (!filecoin::passes_eip55(text.substr(2)))
    return fail(errc::malformed, "The address's checksum (the letter case) does not match. Check it for typing errors.",
                std::string{text});
  std::ranges::copy(*data, out.data.begin());
  return out;
}

} // namespace weir::ethereum
