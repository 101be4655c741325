#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <numeric>

namespace weir {

namespace {

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
constexpr std::array<std::string_view, 10> space_characters{
    " ", "\t", "\n", "\r", "\v", "\f", "\xC2\xA0", "\xE2\x80\xAF", "\xE2\x80\x8B", utf8_mark};

void append_utf8(std::string& out, std::uint32_t code) {
  if (code < 0x80) {
    out += static_cast<char>(code);
    return;
  }
  const unsigned tail = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>((0xFF80U >> tail) | (code >> (6 * tail)));
  for (unsigned i = tail; i-- > 0;)
    out += static_cast<char>(0x80U | ((code >> (6 * i)) & 0x3FU));
}

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      auto change = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, change});
    }
  }
  return row.back();
}

} // namespace

std::string_view trim_spaces(std::string_view text) {
  for (auto before = text.size() + 1; text.size() < before;) {
    before = text.size();
    if (!text.empty() && static_cast<signed char>(text.front()) > ' ' && static_cast<signed char>(text.back()) > ' ')
      break; // the usual case; every CID in a request passes here
    for (auto space : space_characters) {
      if (text.starts_with(space))
        text.remove_prefix(space.size());
      if (text.ends_with(space))
        text.remove_suffix(space.size());
    }
  }
  return text;
}

std::string ascii_lower(std::string_view text) {
  std::string out{text};
  for (auto& c : out)
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
  return out;
}

bool is_decimal(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == text.npos;
}

std::vector<std::string_view> split_views(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (auto end = text.find(separator); end != text.npos; end = text.find(separator)) {
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.push_back(text);
  return parts;
}

std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> out;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1)
    if (end = std::min(text.find(separator, at), text.size()); end > at)
      out.emplace_back(text.substr(at, end - at));
  return out;
}

std::string nearest(std::string_view word, std::span<const std::string_view> candidates) {
  std::string_view best;
  std::size_t least = std::max<std::size_t>(2, word.size() / 3) + 1;
  for (auto candidate : candidates)
    if (auto d = edit_distance(word, candidate); d < least) {
      least = d;
      best = candidate;
    }
  return std::string{best};
}

std::size_t utf8_length(std::string_view text) {
  auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const auto lead = byte(0);
  if (lead < 0x80)
    return text.empty() ? 0 : 1;
  // The range of the second byte excludes overlong forms, surrogates and code points above U+10FFFF.
  const unsigned low = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
  const unsigned high = lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF;
  if (lead < 0xC2 || lead > 0xF4 || byte(1) < low || byte(1) > high)
    return 0;
  const std::size_t length = lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
  for (std::size_t i = 2; i < length; ++i)
    if ((byte(i) & 0xC0U) != 0x80)
      return 0;
  return length;
}

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const auto length = static_cast<unsigned char>(text.front()) < 0x80 ? 1 : utf8_length(text);
    if (length == 0)
      return false;
    text.remove_prefix(length);
  }
  return true;
}

std::string latin1_to_utf8(std::string_view text) {
  std::string out;
  for (char c : text)
    append_utf8(out, static_cast<unsigned char>(c));
  return out;
}

error text_decoder::malformed(std::string_view what) const {
  return fail(errc::malformed,
              "Line " + std::to_string(line_) + " contains " + std::string{what} + ". Save the file as UTF-8 text.");
}

status text_decoder::detect() {
  using namespace std::string_view_literals;
  const std::string_view head{pending_};
  if (head.starts_with("\xFF\xFE\0\0"sv) || head.starts_with("\0\0\xFE\xFF"sv))
    return malformed("a UTF-32 byte-order mark");
  encoding_ = encoding::bytes;
  if (head.starts_with(utf8_mark)) {
    pending_.erase(0, utf8_mark.size());
  } else if (head.starts_with("\xFF\xFE") || head.starts_with("\xFE\xFF")) {
    encoding_ = head[0] == '\xFF' ? encoding::utf16_le : encoding::utf16_be;
    pending_.erase(0, 2);
  } else if (head.size() >= 4 && (head[0] == 0) != (head[1] == 0) && (head[0] == 0) == (head[2] == 0)
             && (head[1] == 0) == (head[3] == 0)) {
    encoding_ = head[1] == 0 ? encoding::utf16_le : encoding::utf16_be;
  }
  return {};
}

status text_decoder::put(char c, std::string& out) {
  if (c == 0)
    return malformed("a NUL character");
  const bool second_of_crlf = after_cr_ && c == '\n';
  after_cr_ = c == '\r';
  if (second_of_crlf)
    return {};
  out += after_cr_ ? '\n' : c;
  line_ += out.back() == '\n' ? 1 : 0;
  return {};
}

status text_decoder::drain(std::string& out) {
  if (encoding_ == encoding::bytes) {
    for (char c : pending_)
      WEIR_CHECK(put(c, out));
    pending_.clear();
    return {};
  }
  const std::size_t high = encoding_ == encoding::utf16_le ? 1 : 0;
  auto unit = [&](std::size_t at) {
    return std::uint32_t{static_cast<unsigned char>(pending_[at + high])} << 8U
           | static_cast<unsigned char>(pending_[at + 1 - high]);
  };
  std::size_t at = 0;
  for (; at + 2 <= pending_.size(); at += 2) {
    auto code = unit(at);
    if (code < 0x80) {
      WEIR_CHECK(put(static_cast<char>(code), out));
      continue;
    }
    if (code >= 0xD800 && code < 0xE000) {
      if (at + 4 > pending_.size())
        break;
      at += 2;
      if (code >= 0xDC00 || unit(at) < 0xDC00 || unit(at) >= 0xE000)
        return malformed("an invalid UTF-16 character");
      code = 0x10000 + ((code - 0xD800) << 10U) + (unit(at) - 0xDC00);
    }
    after_cr_ = false;
    append_utf8(out, code);
  }
  pending_.erase(0, at);
  return {};
}

status text_decoder::feed(std::string_view raw, std::string& out) {
  pending_ += raw;
  if (encoding_ == encoding::unknown) {
    if (pending_.size() < 4)
      return {};
    WEIR_CHECK(detect());
  }
  return drain(out);
}

status text_decoder::finish(std::string& out) {
  if (encoding_ == encoding::unknown)
    WEIR_CHECK(detect());
  WEIR_CHECK(drain(out));
  return pending_.empty() ? status{} : malformed("a truncated UTF-16 character");
}

result<std::string> decode_text(std::string_view raw) {
  text_decoder decoder;
  std::string out;
  WEIR_CHECK(decoder.feed(raw, out));
  WEIR_CHECK(decoder.finish(out));
  return out;
}

result<std::string> single_line(std::string_view raw, std::string_view what) {
  WEIR_TRY(const auto text, decode_text(raw));
  const auto content = trim_spaces(text);
  const auto end = content.find('\n');
  if (end == content.npos)
    return std::string{content};
  const auto* second = trim_spaces(content.substr(end)).data();
  return fail(errc::malformed, std::string{what} + " must be one line, but line "
                                   + std::to_string(1 + std::count(text.data(), second, '\n'))
                                   + " has more text. Remove it.");
}

result<std::string> parse_bearer_token(std::string_view raw) {
  // A shell drops the NUL bytes of a UTF-16 file in "$(cat FILE)" and leaves the mark.
  if ((raw.starts_with("\xFF\xFE") || raw.starts_with("\xFE\xFF")) && raw.find('\0') == raw.npos)
    raw.remove_prefix(2);
  WEIR_TRY(auto token, single_line(raw, "A token"));
  if (constexpr std::string_view scheme = "bearer "; ascii_lower(token).starts_with(scheme))
    token = std::string{trim_spaces(std::string_view{token}.substr(scheme.size()))};
  if (token.empty())
    return fail(errc::malformed, "The token is empty.");
  const auto bad = token.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/=");
  if (bad != token.npos)
    return fail(errc::malformed, "Character " + std::to_string(bad + 1)
                                     + " of the token is not allowed. Give the token alone, without quotes or spaces.");
  return token;
}

error at_line(error e, std::size_t line, std::string_view file) {
  e.message = "Line " + std::to_string(line) + " of the " + std::string{file} + ": " + e.message;
  return e;
}

} // namespace weir
