#pragma once
// Text as people type it and as editors, spreadsheets and Windows save it.
// No error of these functions repeats the text, which may be a secret.
#include "messages/types/result.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

/// Removes white space, no-break spaces, zero-width spaces and byte-order marks from both ends.
std::string_view trim_spaces(std::string_view text);

/// Changes ASCII letters only.
std::string ascii_lower(std::string_view text);

/// True for one or more ASCII digits and nothing else.
bool is_decimal(std::string_view text);

/// The parts of `text` between separators, with the empty ones. They point into `text`.
std::vector<std::string_view> split_views(std::string_view text, char separator);
/// The parts of `text` between separators, without empty ones.
std::vector<std::string> split_at(std::string_view text, char separator);

/// The texts with `separator` between them.
template <class Texts>
std::string join_with(const Texts& texts, std::string_view separator) {
  std::string out;
  for (const auto& text : texts)
    out.append(out.empty() ? "" : separator).append(text);
  return out;
}

/// The candidate with the smallest edit distance, when it is near enough to be a typo.
std::string nearest(std::string_view word, std::span<const std::string_view> candidates);

/// Returns the length of the well-formed UTF-8 sequence at the front of `text`, or 0.
std::size_t utf8_length(std::string_view text);
bool is_utf8(std::string_view text);

/// Reads each byte as the code point of the same number.
std::string latin1_to_utf8(std::string_view text);

/// Converts the bytes of a text file, part by part, to UTF-8 with LF line ends and without a byte-order mark.
/// UTF-16 is recognised by its mark or by its NUL bytes. Other bytes pass unchanged, whether or not they are UTF-8.
/// errc::malformed names the line of a NUL character or of broken UTF-16.
class text_decoder {
public:
  /// Appends the text of `raw` to `out`. Up to three bytes wait for the next call.
  status feed(std::string_view raw, std::string& out);
  status finish(std::string& out);

private:
  enum class encoding : std::uint8_t { unknown, bytes, utf16_le, utf16_be };

  status detect();
  status drain(std::string& out);
  status put(char c, std::string& out);
  error malformed(std::string_view what) const;

  encoding encoding_ = encoding::unknown;
  std::string pending_;
  std::size_t line_ = 1;
  bool after_cr_ = false;
};

/// Runs a text_decoder over a whole file.
result<std::string> decode_text(std::string_view raw);

/// Returns the only line of a file that is not blank, trimmed; empty when there is none.
/// errc::malformed names a second line. `what` is the subject of that message, as in "A token".
result<std::string> single_line(std::string_view raw, std::string_view what);

/// Returns the bearer token in `raw`, without a "Bearer " prefix. errc::malformed when there is none,
/// or when it has characters that RFC 6750 does not allow.
result<std::string> parse_bearer_token(std::string_view raw);

/// Puts "Line N of the FILE: " before the message.
error at_line(error e, std::size_t line, std::string_view file);

} // namespace weir
