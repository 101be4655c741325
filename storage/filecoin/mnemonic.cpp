#include "storage/filecoin/mnemonic.hpp"

#include "messages/types/text.hpp"
#include "storage/hash/digest.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <charconv>
#include <optional>

namespace weir::filecoin {

/// In alphabetical order; made of bip39_english.txt by storage/CMakeLists.txt.
extern const std::string_view bip39_words[2048];

namespace {

constexpr std::size_t bits_per_word = 11;
constexpr int rounds = 2048;

/// The first four letters identify a word.
std::optional<std::size_t> number_of_word(std::string_view word) {
  constexpr std::size_t min_prefix = 4;
  auto end = std::end(bip39_words);
  auto at = std::lower_bound(std::begin(bip39_words), end, word);
  if (at == end || (word.size() < min_prefix ? *at != word : !at->starts_with(word)))
    return std::nullopt;
  return at - std::begin(bip39_words);
}

bool is_size(std::size_t entropy) {
  return entropy >= 16 && entropy <= 32 && entropy % 4 == 0;
}

/// The size of the space, or of the punctuation of a list or table, with which `text` begins; otherwise 0.
std::size_t separator_size(std::string_view text) {
  if (text.starts_with("\xC2\xA0"))
    return 2;
  // U+2000 to U+203F are spaces, dashes, quotes and bullets.
  if ((text.size() >= 3 && text.starts_with("\xE2\x80")) || text.starts_with("\xEF\xBB\xBF"))
    return 3;
  return std::string_view{" \t\n\r\f\x1A,;.:()\"'`[]#*|=-"}.find(text.front()) != std::string_view::npos ? 1 : 0;
}

/// Removes the next word or number from `text`, and returns it. Empty at the end.
std::string_view take_phrase_token(std::string_view& text) {
  while (!text.empty() && separator_size(text) > 0)
    text.remove_prefix(separator_size(text));
  const bool is_number = is_decimal(text.substr(0, 1));
  std::size_t size = 0;
  while (size < text.size() && separator_size(text.substr(size)) == 0
         && (!is_number || is_decimal(text.substr(size, 1))))
    ++size;
  const auto token = text.substr(0, size);
  text.remove_prefix(size);
  return token;
}

/// The indexes of the words in the word list. A number in the text is the position of the word after it.
result<std::vector<std::size_t>> numbers_of(std::string_view words) {
  constexpr std::size_t max_words = 24;
  words = trim_spaces(words);
  std::vector<std::size_t> as_read, positions;
  std::size_t position = 1;
  for (auto token = take_phrase_token(words); !token.empty(); token = take_phrase_token(words)) {
    if (is_decimal(token)) {
      std::from_chars(token.data(), token.data() + token.size(), position);
      continue;
    }
    auto word = ascii_lower(std::string{token});
    const auto number = number_of_word(word);
    wipe_memory(word.data(), word.size());
    if (!number)
      return fail(errc::malformed,
                  "A word of the seed phrase is not in the BIP-39 word list. Check it, and remove any title or note.",
                  "word " + std::to_string(position <= max_words ? position : as_read.size() + 1));
    if (as_read.size() == max_words)
      return fail(errc::malformed, "A BIP-39 seed phrase must have 12, 15, 18, 21 or 24 words.");
    as_read.push_back(*number);
    positions.push_back(position++);
  }
  std::vector<std::size_t> ordered;
  for (position = 1; position <= as_read.size(); ++position) {
    const auto at = std::ranges::find(positions, position);
    if (at == positions.end() && as_read.size() == max_words) // no word is missing, so the checksum decides
      return as_read;
    if (at == positions.end())
      return fail(errc::malformed, "The words of the seed phrase are numbered, but one is missing.",
                  "word " + std::to_string(position));
    ordered.push_back(as_read[static_cast<std::size_t>(at - positions.begin())]);
  }
  return ordered;
}

bool bit_at(bytes_view data, std::size_t at) {
  return (data[at / 8] >> (7 - at % 8)) & 1;
}

/// Entropy, then as many bits of its hash as make whole words.
bytes with_check(bytes_view entropy) {
  auto out = to_bytes(entropy);
  out.push_back(sha2_256(entropy)[0]);
  return out;
}

} // namespace

void wipe_memory(void* data, std::size_t size) {
  OPENSSL_cleanse(data, size);
}

result<std::string> words_of(bytes_view entropy) {
  if (!is_size(entropy.size()))
    return fail(errc::invalid_argument, "The entropy of a seed phrase must be 16, 20, 24, 28 or 32 bytes.",
                std::to_string(entropy.size()));
  auto bits = with_check(entropy);
  auto count = entropy.size() * 8 * 33 / 32 / bits_per_word;
  std::string words;
  words.reserve(count * 9);
  for (std::size_t w = 0; w < count; ++w) {
    std::size_t number = 0;
    for (std::size_t b = 0; b < bits_per_word; ++b)
      number = 2 * number + bit_at(bits, w * bits_per_word + b);
    words.append(w == 0 ? "" : " ").append(bip39_words[number]);
  }
  wipe_memory(bits.data(), bits.size());
  return words;
}

result<bytes> entropy_of(std::string_view words) {
  WEIR_TRY(auto numbers, numbers_of(words));
  auto size = numbers.size() * bits_per_word * 32 / 33 / 8;
  if (numbers.size() % 3 != 0 || !is_size(size))
    return fail(errc::malformed, "A BIP-39 seed phrase must have 12, 15, 18, 21 or 24 words.",
                std::to_string(numbers.size()), "24 words");
  bytes bits(size + 1);
  for (std::size_t i = 0; i < numbers.size() * bits_per_word; ++i)
    if ((numbers[i / bits_per_word] >> (bits_per_word - 1 - i % bits_per_word)) & 1)
      bits[i / 8] |= static_cast<std::uint8_t>(0x80 >> (i % 8));
  auto check = bits.back();
  bits.pop_back();
  auto mask = static_cast<std::uint8_t>(0xff << (8 - size / 4));
  if (check != (with_check(bits).back() & mask)) {
    wipe_memory(bits.data(), bits.size());
    return fail(errc::malformed, "The checksum of the seed phrase does not match: a word is wrong or out of order. "
                                 "Words in columns need their numbers.");
  }
  return bits;
}

result<seed_bytes> seed_of(std::string_view words, std::string_view passphrase) {
  WEIR_TRY(auto entropy, entropy_of(words));
  WEIR_TRY(auto plain, words_of(entropy)); // one space between
  wipe_memory(entropy.data(), entropy.size());
  auto salt = "mnemonic" + std::string{passphrase};
  seed_bytes seed;
  auto done = PKCS5_PBKDF2_HMAC(plain.data(), static_cast<int>(plain.size()), as_bytes(salt).data(),
                                static_cast<int>(salt.size()), rounds, EVP_sha512(), static_cast<int>(seed.data.size()),
                                seed.data.data());
  wipe_memory(plain.data(), plain.size());
  wipe_memory(salt.data(), salt.size());
  if (done != 1)
    return fail(errc::internal, "PBKDF2 failed.");
  return seed;
}

} // namespace weir::filecoin
