#include "adapters/chain/rpc_envelope.hpp"

namespace weir::lotus {

namespace {

constexpr std::int64_t actor_not_found = 11;

bool says(const std::string& message, std::string_view words) {
  return message.find(words) != std::string::npos;
}

/// In the words of Lotus and of Forest.
bool is_missing(std::int64_t code, const std::string& message) {
  bool named = says(message, "deal ") || says(message, "Miner actor ");
  return code == actor_not_found || says(message, "actor not found") || (named && says(message, "not found"))
         || says(message, "Failed to lookup the id address");
}

/// What the gateway of Lotus says to a call that waited for its turn in vain.
bool is_limited(const std::string& message) {
  // wording of Lotus's gateway
  return message.starts_with("server busy.") || message.starts_with("connection limited.");
}

result<json::value> parse_message(std::string_view text) {
  auto parsed = json::parse_external(text);
  if (!parsed && parsed.error().code == errc::too_large)
    return fail(errc::protocol, "The chain node's response is too large. " + parsed.error().message, {},
                parsed.error().limit);
  if (!parsed || !parsed->is_object())
    return bad_answer("expected a JSON object, got " + printable(text, 80));
  return parsed;
}

/// A revert is known by its data, because its code differs between versions of Lotus.
error read_error(const json::value& e) {
  if (const auto* data = optional_member(e, "data");
      data != nullptr && data->is_string() && data->text.starts_with("0x"))
    return fail(errc::chain_error, "The contract call failed: " + printable(read_text(member(e, "message"))),
                std::string{reverted_prefix} + printable(data->text.substr(2, 8)));
  return node_error(read_int(member(e, "code")), read_text(member(e, "message")));
}

/// Moves a member out, because it can be large. Null if it is absent.
json::value take_member(json::value& object, std::string_view name) {
  for (auto& [key, content] : object.members)
    if (key == name)
      return std::move(content);
  return {};
}

/// "result" may be missing: Go leaves out what is nil.
json_ptr take_result(json::value& whole) {
  return std::make_shared<const json::value>(take_member(whole, "result"));
}

/// ["channel number", value…]
incoming read_notification(json::value& whole, const std::string& method) {
  incoming out;
  auto params = take_member(whole, "params").items;
  if (params.empty())
    throw bad_json{"a notification has no channel"};
  out.id = read_uint(params[0]);
  if (method == "xrpc.ch.close") {
    out.what = incoming::kind::closed;
  } else if (method == "xrpc.ch.val" && params.size() == 2) {
    out.what = incoming::kind::value;
    out.body = std::make_shared<const json::value>(std::move(params[1]));
  }
  return out;
}

incoming read_incoming(json::value& whole) {
  if (auto method = optional_member(whole, "method"))
    return read_notification(whole, read_text(*method));
  incoming out;
  out.what = incoming::kind::answer;
  out.id = read_uint(member(whole, "id"));
  if (auto e = optional_member(whole, "error"))
    out.problem = read_error(*e);
  else
    out.body = take_result(whole);
  return out;
}

} // namespace

std::string request_text(std::uint64_t id, const rpc_call& call) {
  const auto method = call.method.starts_with("eth_") ? call.method : "Filecoin." + call.method;
  return R"({"jsonrpc":"2.0","method":")" + method + R"(","params":)" + call.params + R"(,"id":)" + std::to_string(id)
         + "}";
}

error node_error(std::int64_t code, const std::string& message) {
  if (is_missing(code, message))
    return fail(errc::not_found, "Not found on chain: " + printable(message));
  if (is_limited(message))
    return fail(errc::overloaded, "The chain node is rate-limiting calls: " + printable(message));
  if (says(message, "missing permission to invoke"))
    return fail(errc::chain_error,
                "The chain node denied permission. Set --chain-token-file to a token with the 'write' permission ("
                    + printable(message) + ")",
                std::to_string(code));
  return fail(errc::chain_error, "The chain node returned an error: " + printable(message), std::to_string(code));
}

result<json_ptr> parse_answer(std::string_view text, std::uint64_t id) {
  WEIR_TRY(auto whole, parse_message(text));
  auto read = decoding([&]() -> result<json_ptr> {
    if (auto e = optional_member(whole, "error"))
      return read_error(*e);
    if (read_uint(member(whole, "id")) != id)
      throw bad_json{"its id does not match the request"};
    return take_result(whole);
  });
  if (!read)
    return read.error();
  return *std::move(read);
}

result<incoming> parse_incoming(std::string_view text) {
  WEIR_TRY(auto whole, parse_message(text));
  return decoding([&] { return read_incoming(whole); });
}

} // namespace weir::lotus
