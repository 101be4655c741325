#include "adapters/warm/provider_replies.hpp"

#include "adapters/http/url.hpp"
#include "adapters/json/external.hpp"
#include "adapters/warm/contract_replies.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

constexpr std::size_t max_refusal_text = 500, max_location_id = 80;

error invalid_provider_reply(const char* why) {
  return fail(errc::protocol, std::string{"The provider's reply is invalid: "} + why);
}

result<json::value> reply_object(std::string_view body) {
  auto parsed = json::parse_external(body);
  if (!parsed || !parsed->is_object())
    return invalid_provider_reply("it is not a JSON object.");
  return parsed;
}

} // namespace

error provider_error(const http::client_response& reply, bool has_permission) {
  std::string_view body = reply.body;
  while (body.ends_with('\n') || body.ends_with('\r'))
    body.remove_suffix(1);
  const auto with_reason = [&](errc code, const char* what) {
    return fail(code, what + (body.empty() ? "." : ": " + untrusted_text(body, max_refusal_text)),
                std::to_string(reply.status));
  };
  if (reply.status == 429)
    return with_reason(errc::overloaded, "The provider is rate-limiting requests");
  if (reply.status == 404)
    return with_reason(errc::not_found, "The provider does not know the data set, the piece or the route");
  if (reply.status == 409)
    return with_reason(errc::precondition, "The provider reports a conflict");
  if (reply.status / 100 == 4 || (reply.status == 500 && has_permission))
    return with_reason(errc::deal_rejected, "The provider refused the request");
  if (reply.status >= 500)
    return with_reason(errc::unreachable, "The provider returned a server error");
  return with_reason(errc::protocol, "The provider returned an unexpected status");
}

result<std::string> location_id(const http::client_response& reply, std::string_view base, std::string_view path) {
  std::string target{reply.fields.get("Location").value_or("")};
  if (!target.starts_with('/') || target.starts_with("//")) {
    const auto given = http::parse_url(target), own = http::parse_url(base);
    if (!given || !own || given->scheme != own->scheme || given->host != own->host || given->port != own->port)
      return invalid_provider_reply("its Location is missing or names another server.");
    target = given->target;
  }
  const auto id_start = target.rfind('/') + 1;
  auto id = target.substr(id_start);
  const auto is_id_character = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
  };
  if (!std::string_view{target}.substr(0, id_start).ends_with(path) || id.empty() || id.size() > max_location_id
      || !std::ranges::all_of(id, is_id_character))
    return invalid_provider_reply("its Location has an unexpected path.");
  return id;
}

bool is_transaction_hash(std::string_view text) {
  const auto hash = ethereum::parse_data(text);
  return hash && hash->size() == 32;
}

status check_found_piece(std::string_view body, const cid& piece) {
  WEIR_TRY(const auto reply, reply_object(body));
  if (reply["pieceCid"].string() != piece.text())
    return invalid_provider_reply("it names another piece.");
  return {};
}

result<pull_state> parse_pull_reply(const http::client_response& reply, const cid& piece) {
  // Only Curio's wording tells an unknown set from an unknown route.
  const bool lacks_route = reply.status == 404 && !reply.body.starts_with("Data set not found");
  if (lacks_route || reply.status == 405 || reply.status == 501)
    return fail(errc::unsupported, "The provider does not pull pieces.", std::to_string(reply.status));
  if (reply.status != 200)
    return provider_error(reply, false);
  WEIR_TRY(const auto answer, reply_object(reply.body));
  const auto& items = answer["pieces"].items;
  if (items.size() != 1 || items[0]["pieceCid"].string() != piece.text())
    return invalid_provider_reply("it names another piece.");
  const auto state = items[0]["status"].string();
  if (state == "complete")
    return pull_state::complete;
  if (state == "failed")
    return pull_state::failed;
  return state == "inProgress" || state == "retrying" ? pull_state::running : pull_state::pending;
}

} // namespace weir::warm
