#include "messages/types/safe_text.hpp"
#include "messages/types/text.hpp"
#include "messages/types/token_amount.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/mnemonic.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  const auto whole = decode_text(text);
  text_decoder decoder;
  std::string in_parts;
  const bool good = decoder.feed(text.substr(0, size / 2), in_parts) && decoder.feed(text.substr(size / 2), in_parts)
                    && decoder.finish(in_parts);
  fuzz::require(good == whole.ok() && (!good || (in_parts == *whole && in_parts.find('\r') == text.npos)));
  const auto escaped = escape_controls(redact_secrets(text));
  fuzz::require(is_utf8(escaped) && escape_controls(escaped) == escaped);
  if (const auto token = parse_bearer_token(text))
    fuzz::require(!token->empty() && escape_controls(*token) == *token);
  if (const auto amount = token_amount::parse_fil(text); amount && size < 200)
    fuzz::require(*token_amount::parse_fil(amount->fil()) == *amount);
  if (const auto address = filecoin::parse_address(text))
    fuzz::require(*filecoin::parse_address(filecoin::to_text(*address)) == *address);
  (void)filecoin::entropy_of(text);
  return 0;
}
