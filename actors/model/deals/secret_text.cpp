#include "actors/model/deals/secret_text.hpp"

#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"

namespace weir {

namespace {

/// The text of a member of a flat JSON object. `name` is in lower case; Lotus reads names in any case.
std::string member(std::string_view json, std::string_view name) {
  auto quoted = '"' + std::string{name} + '"';
  auto at = ascii_lower(json).find(quoted);
  if (at == std::string_view::npos)
    return {};
  auto open = json.find('"', json.find(':', at + quoted.size()));
  if (open == std::string_view::npos)
    return {};
  std::string text{json.substr(open + 1, json.find('"', open + 1) - open - 1)};
  std::erase(text, '\\'); // some writers escape the slash
  return text;
}

error unreadable_key(const std::string& cause) {
  return fail(errc::malformed,
              cause + " A key is 64 hexadecimal digits, 32 bytes in base64, or what `lotus wallet export` prints.");
}

result<filecoin::secret_key> from_key_info(std::string_view json) {
  if (!member(json, "ciphertext").empty())
    return fail(errc::unsupported, "This is an encrypted key store. Export the private key from the wallet instead.");
  if (json.find('}') == json.npos)
    return unreadable_key("The exported key is truncated.");
  if (!trim_spaces(json.substr(json.find('}') + 1)).empty())
    return unreadable_key("More text follows the exported key; import one key at a time.");
  const auto type = ascii_lower(member(json, "type"));
  if (type == "bls")
    return fail(errc::unsupported, "Only secp256k1 keys can be imported. For a BLS key, import its f3 address instead: "
                                   "the Lotus node of --chain must hold the key and will sign with it.");
  if (type == "delegated")
    return fail(errc::unsupported, "This is the key of a delegated (f410 or 0x) address, for which Weir cannot sign. "
                                   "Send its funds to an f1 address of this node instead.");
  const auto key = base64_decode(member(json, "privatekey"));
  if (type != "secp256k1" || !key)
    return unreadable_key("The JSON lacks the Type secp256k1 or a PrivateKey in base64.");
  return filecoin::secret_key::from_bytes(*key);
}

} // namespace

result<filecoin::secret_key> parse_secret(std::string_view text) {
  constexpr auto key_size = filecoin::secret_key::size;
  std::string joined{trim_spaces(text)};
  const auto spaces = std::erase_if(joined, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
  if (joined.size() > 2 && joined.front() == '"' && joined.back() == '"')
    joined = joined.substr(1, joined.size() - 2);
  if (joined.starts_with('{'))
    return from_key_info(joined);
  if (const auto key = base64_decode(joined); key && key->size() == key_size)
    return filecoin::secret_key::from_bytes(*key);
  const auto digits = std::string_view{joined}.substr(joined.starts_with("0x") || joined.starts_with("0X") ? 2 : 0);
  if (digits.empty() || digits.find_first_not_of("0123456789abcdefABCDEF") != digits.npos)
    return unreadable_key(spaces >= 11 ? "This is more than a key; for seed words use `weir wallet restore`."
                                       : "The input must be exactly one key.");
  const auto raw = from_hex(digits).value_or(bytes{});
  // A random key begins with these seven bytes once in 2^56 times.
  if (ascii_lower(as_text(raw)).starts_with(R"({"type")") || (raw.size() > key_size && raw[0] == '{'))
    return from_key_info(as_text(raw));
  if (raw.size() != key_size)
    return unreadable_key("The input has " + std::to_string(digits.size()) + " hexadecimal digits"
                          + (digits.size() >= 4 * key_size ? "; import one key at a time." : "."));
  return filecoin::secret_key::from_bytes(raw);
}

std::string secret_text(const filecoin::secret_key& key) {
  auto json = R"({"Type":"secp256k1","PrivateKey":")" + base64_encode(key.reveal()) + "\"}";
  return to_hex(as_bytes(json));
}

} // namespace weir
