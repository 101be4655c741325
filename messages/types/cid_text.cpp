#include "messages/types/cid_text.hpp"

#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir {

namespace {

/// The longest CID has about 140 bytes, and base 2 takes eight characters for each.
constexpr std::size_t max_cid_text = 1280;

/// The alphabet of base256emoji, from the multibase specification. The first character is also the prefix.
constexpr std::string_view emoji_alphabet = "🚀🪐☄🛰🌌🌑🌒🌓🌔🌕🌖🌗🌘🌍🌏🌎"
                                            "🐉☀💻🖥💾💿😂❤😍🤣😊🙏💕😭😘👍"
                                            "😅👏😁🔥🥰💔💖💙😢🤔😆🙄💪😉☺👌"
                                            "🤗💜😔😎😇🌹🤦🎉💞✌✨🤷😱😌🌸🙌"
                                            "😋💗💚😏💛🙂💓🤩😄😀🖤😃💯🙈👇🎶"
                                            "😒🤭❣😜💋👀😪😑💥🙋😞😩😡🤪👊🥳"
                                            "😥🤤👉💃😳✋😚😝😴🌟😬🙃🍀🌷😻😓"
                                            "⭐✅🥺🌈😈🤘💦✔😣🏃💐☹🎊💘😠☝"
                                            "😕🌺🎂🌻😐🖕💝🙊😹🗣💫💀👑🎵🤞😛"
                                            "🔴😤🌼😫⚽🤙☕🏆🤫👈😮🙆🍻🍃🐶💁"
                                            "😲🌿🧡🎁⚡🌞🎈❌✊👋😰🤨😶🤝🚶💰"
                                            "🍓💢🤟🙁🚨💨🤬✈🎀🍺🤓😙💟🌱😖👶"
                                            "🥴▶➡❓💎💸⬇😨🌚🦋😷🕺⚠🙅😟😵"
                                            "👎🤲🤠🤧📌🔵💅🧐🐾🍒😗🤑🌊🤯🐷☎"
                                            "💧😯💆👆🎤🙇🍑❄🌴💣🐸💌📍🥀🤢👅"
                                            "💡💩👐📸👻🤐🤮🎼🥵🚩🍎🍊👼💍📣🥂";

error not_a_cid(const std::string& why, std::string_view text) {
  return fail(errc::invalid_cid, "Invalid CID: " + why, std::string{text.substr(0, 320)});
}

result<bytes> decode_emoji(std::string_view text) {
  bytes out;
  while (!text.empty()) {
    const auto length = utf8_length(text);
    const auto at = length == 0 ? text.npos : emoji_alphabet.find(text.substr(0, length));
    if (at == text.npos)
      return fail(errc::malformed, "The text contains a character that is not valid in base256emoji.");
    auto is_lead = [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80; };
    out.push_back(static_cast<std::uint8_t>(std::ranges::count_if(emoji_alphabet.substr(0, at), is_lead)));
    text.remove_prefix(length);
  }
  return out;
}

/// Leading zeros of the first byte may be left out.
result<bytes> decode_base2(std::string_view text) {
  if (text.find_first_not_of("01") != text.npos)
    return fail(errc::malformed, "The text contains a character that is not valid in base 2.");
  bytes out((text.size() + 7) / 8);
  auto bit = out.size() * 8 - text.size();
  for (char c : text) {
    out[bit / 8] |= static_cast<std::uint8_t>((c == '1' ? 0x80U : 0U) >> (bit % 8));
    ++bit;
  }
  return out;
}

result<bytes> decode_padded(multibase base, std::size_t group, std::string_view text) {
  const auto digits = text.substr(0, text.find_last_not_of('=') + 1);
  if (text.size() % group != 0 || text.size() - digits.size() >= group)
    return fail(errc::malformed, "The text has incorrect padding.");
  return base_decode(base, digits);
}

/// The two alphabets of base 58 differ only in which case comes first.
result<bytes> decode_flickr(std::string text) {
  constexpr std::string_view flickr = "123456789abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ";
  constexpr std::string_view btc = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
  for (auto& c : text)
    if (auto at = flickr.find(c); at != flickr.npos)
      c = btc[at];
  return base_decode(multibase::base58btc, text);
}

/// multibase_decode reads only the bases that Weir also writes, and each in one spelling.
result<bytes> decode_any_multibase(std::string_view text) {
  if (constexpr auto prefix = emoji_alphabet.substr(0, 4); text.starts_with(prefix))
    return decode_emoji(text.substr(prefix.size()));
  const auto digits = text.substr(1);
  switch (text[0]) {
  case '\0':
    return to_bytes(as_bytes(digits));
  case '0':
    return decode_base2(digits);
  case 'b':
  case 'B':
    return base_decode(multibase::base32, ascii_lower(digits));
  case 'c':
  case 'C':
    return decode_padded(multibase::base32, 8, ascii_lower(digits));
  case 'f':
  case 'F':
    return base_decode(multibase::base16, ascii_lower(digits));
  case 'k':
  case 'K':
    return base_decode(multibase::base36, ascii_lower(digits));
  case 't':
  case 'T':
    return decode_padded(multibase::base32hex, 8, ascii_lower(digits));
  case 'v':
  case 'V':
    return base_decode(multibase::base32hex, ascii_lower(digits));
  case 'M':
    return decode_padded(multibase::base64, 4, digits);
  case 'U':
    return decode_padded(multibase::base64url, 4, digits);
  case 'Z':
    return decode_flickr(std::string{digits});
  default:
    WEIR_TRY(auto decoded, multibase_decode(text));
    return std::move(decoded.data);
  }
}

} // namespace

std::string_view strip_ipfs_prefix(std::string_view text) {
  const auto trimmed = trim_spaces(text);
  auto rest = trimmed;
  if (rest.starts_with("http://") || rest.starts_with("https://"))
    if (auto path = rest.find('/', 8); path != rest.npos && rest.substr(path).starts_with("/ipfs/"))
      rest.remove_prefix(path);
  for (std::string_view prefix : {"/ipfs/", "ipfs://"})
    if (rest.starts_with(prefix))
      rest.remove_prefix(prefix.size());
  const auto slash = rest.find('/');
  const bool has_path = slash != rest.npos && slash + 1 < rest.size();
  return has_path ? text.substr(static_cast<std::size_t>(rest.data() - text.data())) : rest;
}

result<cid> decode_cid(std::string_view text) {
  if (text.empty())
    return not_a_cid("the text is empty.", text);
  if (text.size() > max_cid_text)
    return fail(errc::invalid_cid, "Invalid CID: the text is too long.", std::to_string(text.size()),
                std::to_string(max_cid_text));
  const bool v0_text = text.size() == 46 && text.starts_with("Qm");
  auto data = v0_text ? base_decode(multibase::base58btc, text) : decode_any_multibase(text);
  const bool v0_data = data && data->size() >= 2 && (*data)[0] == hash_code::sha2_256 && (*data)[1] == 32;
  if (v0_text && !v0_data)
    return not_a_cid("it starts with Qm but is not a valid CIDv0.", text);
  if (!data)
    return not_a_cid(data.error().message, text);
  if (v0_data && !v0_text)
    return not_a_cid("a CIDv0 must not have a multibase prefix.", text);
  auto id = cid::from_bytes(*data);
  if (!id)
    id.error().value = text;
  return id;
}

result<cid> cid::parse(std::string_view text) {
  const auto bare = trim_spaces(strip_ipfs_prefix(text));
  auto id = decode_cid(bare);
  const auto slash = bare.find('/'); // base 64 has slashes, so the whole text was tried first
  if (id || slash == bare.npos)
    return id;
  auto root = decode_cid(bare.substr(0, slash));
  if (root && slash + 1 < bare.size())
    return not_a_cid("a path follows the CID. Give the CID alone.", text);
  return root ? root : id;
}

} // namespace weir
