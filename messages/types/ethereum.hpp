#pragma once
// The two value types of Ethereum contracts. Text forms and hashing are in storage/ethereum.
#include "messages/types/address.hpp"
#include "messages/types/token_amount.hpp"

#include <array>
#include <optional>

namespace weir {

/// An unsigned 256-bit word, big-endian, so that words compare as numbers. For arithmetic, use `amount()`.
struct uint256 {
  std::array<std::uint8_t, 32> data{};

  static uint256 of(std::uint64_t number);
  static uint256 max();
  /// errc::invalid_argument for an amount that is negative or has more than 256 bits.
  static result<uint256> from_amount(const token_amount& amount);
  /// Big-endian of any length. errc::invalid_argument for more than 256 significant bits.
  static result<uint256> from_bytes(bytes_view big_endian);

  bool zero() const { return *this == uint256{}; }
  /// Nothing if the number has more than 64 bits.
  std::optional<std::uint64_t> u64() const;
  token_amount amount() const;
  /// Without leading zeros; empty for zero.
  bytes_view significant_bytes() const;

  friend auto operator<=>(const uint256&, const uint256&) = default;
};

struct eth_address {
  std::array<std::uint8_t, 20> data{};

  /// Of an f410 or an id address (FIP-0055). errc::invalid_argument for any other.
  static result<eth_address> from_filecoin(const address& of);
  /// The f410 address, or the id address that a masked id stands for.
  address to_filecoin() const;
  bool zero() const { return *this == eth_address{}; }

  friend auto operator<=>(const eth_address&, const eth_address&) = default;
};

} // namespace weir
