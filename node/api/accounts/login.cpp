#include "node/api/accounts/login.hpp"

#include "actors/accounts/credentials/api_keys.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "node/operations/core/forwarding.hpp"

#include <algorithm>

#include <arpa/inet.h>

namespace weir::api {

namespace http_login {

/// The address without a port, and only the /64 of an IPv6 address, because one client has all of that. Empty if the
/// text is no address.
std::string client_network(std::string_view text) {
  if (text.starts_with('['))
    text = text.substr(1, text.find(']') - 1);
  else if (std::ranges::count(text, ':') == 1)
    text = text.substr(0, text.find(':'));
  const auto ipv6 = (text.find(':') == std::string_view::npos ? "::ffff:" : "") + std::string{text};
  in6_addr parsed{};
  if (inet_pton(AF_INET6, ipv6.c_str(), &parsed) != 1)
    return {};
  return to_hex(bytes_view{parsed.s6_addr}.first(IN6_IS_ADDR_V4MAPPED(&parsed) ? 16 : 8));
}

template <class Request>
task<credentials::created_key> ask_with_client(const http_call& c, const Request& q) {
  auto request = q;
  request.client = client_address(c);
  return c.ask(std::move(request));
}

/// The row of `core_operations` that takes this request, for a call over HTTP.
template <class Request>
operation with_client() {
  auto row = *std::ranges::find(core_operations(), &schema::type_of<Request>(), &operation::request);
  row.run = &handler_traits<ask_with_client<Request>>::run;
  return row;
}

struct checked_account {
  bool admin = false;
  std::uint64_t quota = 0;
  accounts::limits_view limits{};
  void describe(schema::builder& f) {
    f("admin", admin);
    f("quota", quota);
    limits.describe(f);
  }
};

struct checked_token {
  owner_id owner;
  std::string level;
  unix_ms expires;
  std::optional<checked_account> account;
  bool session = false;
  void describe(schema::builder& f) {
    f("owner", owner);
    f("level", level).one_of("read upload user admin append");
    f("expires", expires, "0 is never.");
    f("account", account, "Null for a token whose owner has no account.");
    f("session", session, "The token was made by a login.");
  }
};

result<checked_token> check(const context& c, const no_request&) {
  if (c.who.token_hash.empty())
    return fail(errc::unauthenticated, "Send the token to check as `Authorization: Bearer TOKEN`.");
  checked_token checked{c.who.owner, credentials::level_of(c.who.admin, c.who.scopes), c.who.expires, {}};
  WEIR_TRY(checked.session, is_session(c.who, *c.newest()));
  WEIR_TRY(const auto account, c.newest()->find<accounts::user>(c.who.owner));
  if (account)
    checked.account = {account->value.admin, account->value.quota, accounts::limits_view::of(account->value.limits)};
  return checked;
}

} // namespace http_login

/// The last address of X-Forwarded-For is the only one that the proxy vouches for. A listener is either behind a proxy
/// or on loopback, where every client is trusted.
std::string client_address(const http_call& c) {
  const auto& r = c.x->request();
  const auto forwarded = r.fields.joined("x-forwarded-for");
  auto address =
      http_login::client_network(http::trimmed(std::string_view{forwarded}.substr(forwarded.rfind(',') + 1)));
  if (address.empty())
    address = http_login::client_network(r.peer);
  return address.empty() ? r.peer.substr(0, r.peer.rfind(':')) : address;
}

bool is_login(const operation& op) {
  return op.request == &schema::type_of<accounts::log_in>()
         || op.request == &schema::type_of<accounts::register_user>();
}

task<nothing> admit_login(const http_call& c) {
  return c.ask(accounts::count_login_request{client_address(c)});
}

task<nothing> before_login(const operation& op, http_call c) {
  WEIR_AWAIT_CHECK(admit_login(c));
  WEIR_AWAIT_CHECK(before_write(op, c));
  co_return nothing{};
}

operations login_operations() {
  using namespace http_login;
  return {
      with_client<accounts::log_in>(),
      define<check>("users.check", "GET /auth/check", access{access::role::account},
                    "Check a token. Nodes with --auth-url call this."),
      with_client<accounts::register_user>(),
  };
}

} // namespace weir::api
