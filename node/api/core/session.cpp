// A browser's session: a cookie that stands for a token, and that scripts cannot read and other sites cannot send.
#include "actors/model/accounts/users.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/requests.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "messages/types/user_error.hpp"
#include "node/api/core/routes.hpp"
#include "node/operations/accounts/remote_auth.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api {

namespace session_ops {

struct session_view {
  caller who;
  bool signed_in = false;
  std::string token_name, instance_name;
  unix_ms max_expires;
  bool has_account = false, append_only = false;
  void describe(schema::builder& f) {
    f.named("Session");
    f("owner", who.owner);
    f("admin", who.admin);
    f("signedIn", signed_in, "The caller sent a token.");
    f("tokenName", token_name);
    f("instance", who.instance);
    f("instanceName", instance_name);
    f("expires", who.expires, "When the caller's token expires; 0 is never.");
    f("maxExpires", max_expires,
      "The latest expiry of a key, link or invitation that the caller creates; 0 is no limit.");
    f("hasAccount", has_account, "The caller is a user, whom the name `me` stands for.");
    f("appendOnly", append_only, "The caller's token cannot destroy data.").omit_empty();
  }
};

result<session_view> session_of(const caller& who, const records::reader& r) {
  WEIR_TRY(const auto token, r.find<access_token>(who.token_hash));
  WEIR_TRY(const auto instance, r.find<ffs::instance>(who.instance));
  WEIR_TRY(const auto max_expires, latest_expiry(who, r));
  return session_view{who,
                      !who.token_hash.empty(),
                      token ? token->value.name : "",
                      instance ? instance->value.name : "",
                      max_expires,
                      accounts::find_user(r, who.owner).ok(),
                      is_append_only(who)};
}

void respond_with_cookie(const http_call& c, http::response response, const std::string& value) {
  const auto seconds = std::to_string(value.empty() ? 0 : credentials::sign_in_seconds);
  response.fields.add("Set-Cookie", cookie_name(c.x->request(), c.node->rules) + "=" + value
                                        + "; Path=/; HttpOnly; SameSite=Strict; Max-Age=" + seconds
                                        + (c.node->options.tls_in_front ? "; Secure" : ""));
  c.respond(std::move(response));
}

result<session_view> show(const context& c, const no_request&) {
  return session_of(c.who, *c.newest());
}

struct open_request {
  std::string token;
  void describe(schema::builder& f) { f("token", token, "An access token."); }
};

/// While nothing can be committed, as without a quorum, the cookie is the token itself. The operator needs the
/// dashboard most at such a time.
void sign_in(const http_call& c, const session_view& view, const std::string& token,
             const task_promise<session_view>& done) {
  const context signed_in{view.who, c.node, c.self};
  signed_in.ask(credentials::open_sign_in{token}).then([c, view, token, done](const result<std::string>& cookie) {
    if (!cookie && cookie.error().code == errc::unauthenticated)
      return done(cookie.error());
    respond_with_cookie(c, http::response::json(200, schema::to_json(view)), cookie.value_or(token));
  });
}

/// The task of a success never ends, because the response with the cookie has been sent.
task<session_view> open(const http_call& c, const open_request& q) {
  const task_promise<session_view> done;
  check_token(*c.node, q.token, [c, token = q.token, done] {
    const auto who =
        token.empty() ? caller_of(token, *c.newest(), {}) : local_or_remote_caller(*c.node, token_hash(token));
    const auto view = who ? session_of(*who, *c.newest()) : who.error();
    view ? sign_in(c, *view, token, done) : done(view);
  });
  return done.get_task();
}

/// The browser forgets the cookie even if its end cannot be committed.
status close(const http_call& c, const no_request&) {
  auto request = c.x->request();
  request.fields.remove("Authorization");
  c.ask(credentials::close_sign_in{token_of(request, c.node->rules)}).then([c](const result<nothing>& closed) {
    respond_with_cookie(
        c, closed ? http::response::empty(204) : http::response::problem(without_server_path(closed.error())), "");
  });
  return {};
}

} // namespace session_ops

operations session_operations() {
  using namespace session_ops;
  return {
      define<show>("session.get", "GET /session", access{access::role::user}, "Identify the caller."),
      define<session_ops::open>("session.open", "POST /session", allow::anyone,
                                "Exchange a token for a session cookie.", {.secret = true})
          .local(),
      define<session_ops::close>("session.close", "DELETE /session", allow::anyone,
                                 "End the session cookie. Its token stays valid.", {.secret = true})
          .local(),
  };
}

} // namespace weir::api
