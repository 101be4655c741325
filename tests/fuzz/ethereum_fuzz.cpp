// Raw transactions with their RLP, the text forms, and the ABI reader.
#include "storage/ethereum/abi.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

/// Reads every item as a string and as an array of strings. Returns the bytes of all strings.
std::size_t walk_abi(const ethereum::abi_reader& in) {
  std::size_t total = in.blob(0).size();
  const auto items = in.array(1);
  for (std::size_t i = 0; i < items.size(); ++i) {
    total += items.tuple(i).blob(0).size();
    for (const auto& text : items.texts(i))
      total += text.size();
  }
  return total;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const bytes_view input{data, size};
  if (const auto sent = ethereum::decode_transaction(input)) {
    fuzz::require(std::ranges::equal(ethereum::encode_transaction(*sent), input));
    if (const auto message = ethereum::message_of(*sent); message && sent->body.data.size() <= filecoin::cbor_max_bytes)
      fuzz::require(ethereum::verify_message(*message, sent->body.chain_id).ok());
  }
  if (const auto number = ethereum::parse_quantity(as_text(input)))
    fuzz::require(*ethereum::parse_quantity(ethereum::quantity_text(*number)) == *number);
  if (const auto account = ethereum::parse_address(as_text(input)))
    fuzz::require(*ethereum::parse_address(ethereum::address_text(*account)) == *account);
  fuzz::require(walk_abi(ethereum::abi_reader{input}) <= 2 * size);
  return 0;
}
