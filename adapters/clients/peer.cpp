#include "adapters/clients/peer.hpp"

#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

namespace weir::clients {

namespace {

constexpr std::size_t max_line = 1 << 20;

} // namespace

result<credentials> parse_credentials(std::string_view text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r' || text.back() == ' '))
    text.remove_suffix(1);
  auto bad = fail(errc::malformed, "Credentials must be one line: USER:PASSWORD, ACCESS-KEY:SECRET-KEY for S3, or "
                                   "bearer:TOKEN.");
  for (auto c : text)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      return bad;
  credentials out;
  if (text.starts_with("bearer:")) {
    out.bearer = text.substr(7);
    return out.bearer.empty() ? result<credentials>{bad} : out;
  }
  if (text.starts_with("basic:"))
    text.remove_prefix(6);
  auto colon = text.find(':');
  if (colon == text.npos || colon == 0 || colon + 1 == text.size())
    return bad;
  out.user = text.substr(0, colon);
  out.secret = text.substr(colon + 1);
  return out;
}

result<credentials> read_credentials(const std::string& file) {
  if (file.empty())
    return credentials{};
  WEIR_TRY(const auto raw, read_secret_file(file, "credentials file"));
  const auto line = single_line(raw, "A credentials file");
  auto parsed = line ? parse_credentials(*line) : line.error();
  if (!parsed)
    parsed.error().value = file;
  return parsed;
}

std::string authorization(const credentials& who) {
  if (!who.bearer.empty())
    return "Bearer " + who.bearer;
  return who.user.empty() ? std::string{} : "Basic " + base64_encode(as_bytes(who.user + ":" + who.secret));
}

result<json::value> parse_answer(std::string_view peer, std::string_view body) {
  auto document = json::parse_external(body);
  if (!document)
    return fail(errc::protocol,
                std::string{peer} + " did not return JSON. Check that the configured URL is its API address.",
                words(body, 80));
  return document;
}

std::string text_of(const json::value& object, const char* name) {
  const auto& member = object[name];
  return member.is_string() ? member.text : std::string{};
}

std::uint64_t number_of(const json::value& object, const char* name) {
  return json::strict_u64(object[name]).value_or(0);
}

std::string words(std::string_view text, std::size_t limit) {
  std::string out{text.substr(0, limit)};
  for (auto& c : out)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      c = ' ';
  while (out.ends_with(' '))
    out.pop_back();
  return text.size() > limit ? out + "…" : out;
}

error refused(std::string_view peer, int status, std::string_view said) {
  std::string who{peer}, number = std::to_string(status), why = said.empty() ? number : words(said);
  switch (status) {
  case 401:
    return fail(errc::unauthenticated, who + " rejected the credentials. Check its credentials file.", why);
  case 403:
    return fail(errc::forbidden, who + " denied the request. Check its access rules.", why);
  case 404:
    return fail(errc::not_found, who + " did not find the requested object.", why);
  case 429:
  case 503:
    return fail(errc::overloaded, who + " is overloaded or rate-limiting requests. Retry later.", why);
  case 502:
  case 504:
    return fail(errc::unreachable, who + " is not responding to its proxy. Check that it is running.", why);
  default:
    // Trouble of its own that it has no better word for: it may be over in a moment.
    if (status >= 500 && status != 501)
      return fail(errc::unreachable, who + " failed: " + why, number);
    return fail(errc::protocol, who + " rejected the request: " + why, number);
  }
}

void json_lines::take(std::string_view line) {
  if (line.find_first_not_of(" \r\t") == line.npos)
    return;
  auto document = parse_answer(peer_, line);
  state_ = document ? visit_(*document) : status{document.error()};
}

status json_lines::feed(bytes_view data) {
  auto text = as_text(data);
  while (state_ && !text.empty()) {
    auto end = text.find('\n');
    rest_.append(text.substr(0, end));
    if (rest_.size() > max_line)
      state_ = fail(errc::protocol, peer_ + " sent a response line that is too long.", {}, std::to_string(max_line));
    if (!state_ || end == text.npos)
      break;
    text.remove_prefix(end + 1);
    take(std::exchange(rest_, {}));
  }
  return state_;
}

status json_lines::finish() {
  if (state_)
    take(std::exchange(rest_, {}));
  return state_;
}

} // namespace weir::clients
