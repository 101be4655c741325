#include "storage/age/identity.hpp"

#include "storage/age/primitives.hpp"
#include "storage/hash/hmac.hpp"

#include <algorithm>

namespace weir::age {

namespace {

// Bech32 (BIP 173), for values of exactly 32 bytes.
constexpr std::string_view bech32_alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
constexpr std::string_view identity_prefix = "age-secret-key-", recipient_prefix = "age";
constexpr std::size_t key_digits = 52, checksum_digits = 6;

std::uint32_t bech32_step(std::uint32_t checksum, unsigned digit) {
  constexpr std::uint32_t generator[] = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3};
  const auto top = checksum >> 25;
  checksum = (checksum & 0x1ffffff) << 5 ^ digit;
  for (unsigned i = 0; i < 5; ++i)
    checksum ^= (top >> i & 1) * generator[i];
  return checksum;
}

std::string bech32_text(std::string_view prefix, bytes_view value) {
  std::string text;
  text.reserve(prefix.size() + 1 + key_digits + checksum_digits); // Growing would leave copies that are not wiped.
  text.append(prefix).push_back('1');
  std::uint32_t checksum = 1;
  for (const auto letter : as_bytes(prefix))
    checksum = bech32_step(checksum, letter >> 5);
  checksum = bech32_step(checksum, 0);
  for (const auto letter : as_bytes(prefix))
    checksum = bech32_step(checksum, letter & 31);
  for (std::size_t first = 0; first < key_digits * 5; first += 5) {
    unsigned digit = 0;
    for (auto bit = first; bit < first + 5; ++bit)
      digit = digit << 1 | (bit / 8 < value.size() ? value[bit / 8] >> (7 - bit % 8) & 1 : 0);
    checksum = bech32_step(checksum, digit);
    text.push_back(bech32_alphabet[digit]);
  }
  for (std::size_t i = 0; i < checksum_digits; ++i)
    checksum = bech32_step(checksum, 0);
  for (auto i = checksum_digits; i-- > 0;)
    text.push_back(bech32_alphabet[(checksum ^ 1) >> 5 * i & 31]);
  return text;
}

} // namespace

result<identity> identity::from_bytes(bytes_view key) {
  if (key.size() != size)
    return fail(errc::invalid_argument, "An age identity must have 32 bytes.");
  identity made;
  std::ranges::copy(key, made.key_.writable().begin());
  WEIR_TRY(made.recipient_, primitives::x25519_public(key));
  return made;
}

result<identity> identity::derive(bytes_view seed, std::string_view label) {
  if (seed.size() < 16)
    return fail(errc::invalid_argument, "The seed of an age identity must have at least 16 bytes.");
  WEIR_TRY(const auto key, primitives::hkdf_sha256(seed, {}, label));
  return from_bytes(key.reveal());
}

result<identity> identity::parse(std::string_view text) {
  const auto invalid = [] {
    return fail(errc::malformed, "The age identity is invalid. It must be one line that starts with AGE-SECRET-KEY-1.");
  };
  if (text.size() != identity_prefix.size() + 1 + key_digits + checksum_digits)
    return invalid();
  const auto digits = text.substr(identity_prefix.size() + 1);
  secret<size> key;
  for (std::size_t bit = 0; bit < size * 8; ++bit) {
    const auto digit = bech32_alphabet.find(static_cast<char>(digits[bit / 5] | 0x20));
    key.writable()[bit / 8] |= static_cast<std::uint8_t>((digit >> (4 - bit % 5) & 1) << (7 - bit % 8));
  }
  // Encoding the key again checks the prefix, the alphabet, the case, the padding bits and the checksum.
  WEIR_TRY(auto parsed, from_bytes(key.reveal()));
  auto canonical = parsed.reveal_text();
  const bool valid = equal_in_constant_time(canonical, text);
  wipe(canonical);
  if (!valid)
    return invalid();
  return parsed;
}

std::string identity::reveal_text() const {
  auto text = bech32_text(identity_prefix, reveal());
  for (auto& letter : text)
    if (letter >= 'a')
      letter = static_cast<char>(letter - 'a' + 'A');
  return text;
}

std::string identity::reveal_recipient_text() const {
  return bech32_text(recipient_prefix, reveal_recipient());
}

} // namespace weir::age
