// A browser's session: the token, once entered, in a cookie that scripts
// cannot read and other sites cannot send.
#include "node/api/endpoints.hpp"

namespace weir::api {

namespace {

std::string cookie(const services& node, std::string_view token, std::string_view age) {
  std::string out{node.rules.cookie};
  out += "=";
  out += token;
  out += "; Path=/; HttpOnly; SameSite=Strict; Max-Age=";
  out += age;
  if (node.options.tls_in_front)
    out += "; Secure";
  return out;
}

void open_session(call c) {
  with_body(c, [](const call& ready, const json::value& body) {
    if (ready.once)
      ready.once->secret = true;
    auto token = body["token"].string();
    auto who = caller_of(token, *ready.node->newest(), ready.node->clock());
    if (!good(ready, who))
      return;
    json::writer w;
    w.begin_object().member("owner", who->owner.value).member("admin", who->admin).end_object();
    auto answer = http::response::json(200, w.take());
    answer.fields.add("Set-Cookie", cookie(*ready.node, token, "2592000"));
    ready.reply(std::move(answer));
  });
}

result<std::string> session_json(const call& c) {
  auto state = c.node->newest();
  WEIR_TRY(auto who, identify(c.x->request(), *state, c.node->rules, c.node->clock()));
  WEIR_TRY(auto token, state->find<access_token>(who.token_hash));
  WEIR_TRY(auto instance, state->find<ffs::instance>(who.instance));
  json::writer w;
  w.begin_object().member("owner", who.owner.value).member("admin", who.admin);
  w.member("signedIn", token.has_value()).member("tokenName", token ? token->value.name : std::string{});
  w.member("instance", who.instance.value).member("instanceName", instance ? instance->value.name : std::string{});
  w.end_object();
  return w.take();
}

/// Identifies the caller itself, so that a token without the `read` scope can also learn whose it is.
void show_session(call c) {
  auto text = session_json(c);
  if (good(c, text))
    c.json(200, *std::move(text));
}

void close_session(call c) {
  auto answer = http::response::empty(204);
  answer.fields.add("Set-Cookie", cookie(*c.node, "", "0"));
  c.reply(std::move(answer));
}

} // namespace

endpoints session_endpoints() {
  return {
      {"GET", "/session", access::open, "Identifies the caller: owner, token name and FFS instance.", "", "", 200,
       "{owner:text admin:bool signedIn:bool tokenName:text instance:text instanceName:text}", show_session},
      {"POST", "/session", access::open, "Exchanges a token for a browser's cookie.", "", "token", 200,
       "{owner:text admin:bool}", open_session},
      {"DELETE", "/session", access::open, "Forgets the cookie.", "", "", 204, "", close_session},
  };
}

} // namespace weir::api
