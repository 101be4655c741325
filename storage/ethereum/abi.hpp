#pragma once
// The contract ABI: https://docs.soliditylang.org/en/latest/abi-spec.html
//
//   auto call = abi_call("clientNonces(address,uint256)", {payer, nonce});
//   abi_reader in{returned};
//   const auto names = in.texts(0);
//   WEIR_CHECK(in.check());
#include "messages/types/ethereum.hpp"

#include <memory>
#include <vector>

namespace weir::ethereum {

/// An encoded value.
class abi_value {
public:
  abi_value(const uint256& word); ///< also bytes32
  abi_value(std::uint64_t number);
  abi_value(const eth_address& address);
  static abi_value boolean(bool value);
  /// The type `bytes`.
  static abi_value blob(bytes_view data);
  static abi_value text(std::string_view text);
  /// The type `T[]`.
  static abi_value array(const std::vector<abi_value>& items);
  /// A struct.
  static abi_value tuple(const std::vector<abi_value>& members);

private:
  friend bytes abi_encode(const std::vector<abi_value>& values);
  abi_value(bytes encoded, bool is_dynamic) : encoded_{std::move(encoded)}, is_dynamic_{is_dynamic} {}

  bytes encoded_;
  bool is_dynamic_ = false;
};

/// Solidity's `abi.encode`: arguments or return values.
bytes abi_encode(const std::vector<abi_value>& values);

using abi_selector = std::array<std::uint8_t, 4>;
/// Of a function or an error, such as "withdraw(address,uint256)".
abi_selector selector_of(std::string_view signature);
/// The selector and the arguments.
bytes abi_call(std::string_view signature, const std::vector<abi_value>& arguments = {});

/// Reads a tuple, or the items of an array, by the index of the word. The members of a static struct are words of the
/// enclosing tuple. Words after those that are read are ignored, so a tuple may grow at its end.
///
/// A read that fails returns zero or an empty value, and `check` reports the first failure of this reader and of all
/// readers made from it. Offsets can point to the same bytes many times, so all strings and arrays that are read may
/// together have at most twice the size of the input. The input must outlive the readers.
class abi_reader {
public:
  explicit abi_reader(bytes_view data);

  uint256 word(std::size_t index) const;
  token_amount amount(std::size_t index) const { return word(index).amount(); }
  /// These three fail if the word has bits outside the type.
  std::uint64_t u64(std::size_t index) const;
  bool boolean(std::size_t index) const;
  eth_address address(std::size_t index) const;

  bytes blob(std::size_t index) const;
  std::string text(std::size_t index) const;
  /// A struct with a dynamic member.
  abi_reader tuple(std::size_t index) const;
  abi_reader array(std::size_t index) const;
  std::vector<std::string> texts(std::size_t index) const;
  std::vector<std::uint64_t> u64s(std::size_t index) const;

  /// The items of an array; 0 for a tuple.
  std::size_t size() const { return size_; }
  /// The words from this reader's start to the end of the input.
  std::size_t words() const { return data_.size() / 32; }

  /// errc::malformed.
  status check() const;

private:
  struct progress;
  abi_reader(bytes_view data, std::size_t size, std::shared_ptr<progress> shared);
  void reject(const char* reason) const;
  bytes_view follow(std::size_t index) const;
  bytes_view counted(std::size_t index, std::size_t item_size) const;

  bytes_view data_;
  std::size_t size_ = 0;
  std::shared_ptr<progress> progress_;
};

} // namespace weir::ethereum
