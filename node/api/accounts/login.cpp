#include "node/api/accounts/login.hpp"

#include "messages/types/text.hpp"
#include "node/operations/accounts/accounts.hpp"
#include "node/operations/accounts/invitations.hpp"
#include "node/operations/accounts/owners.hpp"

#include <algorithm>

#include <arpa/inet.h>

namespace weir::api {

namespace login_ops {

using accounts::invitation;
using accounts::user;

constexpr std::int64_t session_lifetime_ms = 30LL * 24 * 3600 * 1000;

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

/// The last address of X-Forwarded-For is the only one that the proxy vouches for. A listener is either behind a proxy
/// or on loopback, where every client is trusted.
std::string client_address(const http_call& c) {
  const auto& r = c.x->request();
  const auto forwarded = r.fields.joined("x-forwarded-for");
  auto address = client_network(http::trimmed(std::string_view{forwarded}.substr(forwarded.rfind(',') + 1)));
  if (address.empty())
    address = client_network(r.peer);
  return address.empty() ? r.peer.substr(0, r.peer.rfind(':')) : address;
}

new_key make_session(const context& c, const user& u) {
  const auto now = c.node->clock();
  auto key = new_key::make(u.name, u.admin ? "admin" : "user", "login", now, unix_ms{now.value + session_lifetime_ms});
  key.listing.session = true;
  return key;
}

struct login_request {
  std::string name, password;
  void describe(schema::builder& f) {
    f("name", name, "The user's name.").required();
    f("password", password, "The user's password.").required();
  }
};

error wrong_credentials() {
  return fail(errc::unauthenticated, "The user name or the password is wrong.");
}

status open_session(const context& c, const user& verified, const reply<created_key>& done) {
  const auto key = make_session(c, verified);
  auto build = [key, verified](const records::reader& newest, nothing) -> result<transaction_builder> {
    transaction_builder t;
    if (key.is_stored(newest))
      return t;
    WEIR_TRY(const auto current, newest.get<user>(verified.name));
    if (current.value.password_hash != verified.password_hash || current.value.admin != verified.admin)
      return wrong_credentials();
    WEIR_CHECK(accounts::check_enabled(newest, verified.name));
    t.update(current, current.value); // so that a concurrent change of password or rights sees the session
    WEIR_CHECK(accounts::add_key(newest, key, t));
    return t;
  };
  return c.commit(done.with<nothing>(key.view()), build, {.patient = false});
}

status login(const http_call& c, const login_request& q, const reply<created_key>& done) {
  WEIR_CHECK(check_accounts_are_local(*c.node));
  const auto name = ascii_lower(q.name.substr(0, 100)), address = client_address(c);
  WEIR_CHECK(c.node->accounts->logins.begin(address, name, c.node->clock()));
  WEIR_TRY(const auto found, c.newest()->find<user>(owner_id{name}));
  const auto account = found ? found->value : user{};
  auto verified = [c, address, account, done](bool matches) -> status {
    if (!matches)
      return wrong_credentials();
    c.node->accounts->logins.refund(address, account.name.value);
    return open_session(c, account, done);
  };
  return c.node->accounts->passwords->verify(q.password, account.password_hash, done.after<bool>(verified));
}

struct register_request : login_request {
  std::string code;
  void describe(schema::builder& f) {
    login_request::describe(f);
    f("invitation", code, "The code of an unused invitation.").required();
  }
};

result<stored<invitation>> find_invitation(const records::reader& r, const std::string& code, unix_ms now) {
  WEIR_TRY(auto found, invitation_with_code(r, code));
  if (!found || (found->value.expires.value != 0 && found->value.expires < now))
    return fail(errc::not_found, "There is no such invitation, or it has expired. Ask an admin for a new one.");
  if (!found->value.claimed_by.value.empty())
    return fail(errc::precondition, "The invitation was already used. Ask an admin for a new one.");
  return *std::move(found);
}

/// A person who registered under the name of an owner without an account would get that owner's data.
result<nothing> check_no_such_owner(const records::record_store& store, const owner_id& name) {
  WEIR_TRY(const bool used, owns_anything(store, name));
  if (used)
    return fail(errc::already_exists, "This name is taken. Choose another.", name.value);
  return nothing{};
}

status add_invited_user(const context& c, const user& made, const std::string& code, const reply<created_key>& done) {
  auto build = [made, code, key = make_session(c, made)](const records::reader& newest,
                                                         created_key& view) -> result<transaction_builder> {
    view = key.view();
    transaction_builder t;
    if (key.is_stored(newest))
      return t;
    WEIR_TRY(const auto invited, find_invitation(newest, code, made.created));
    auto claimed = invited.value;
    claimed.claimed_by = made.name;
    auto limited = made;
    limited.quota = claimed.quota;
    WEIR_CHECK(accounts::add_user(newest, limited, t.update(invited, claimed)));
    WEIR_CHECK(accounts::add_key(newest, key, t));
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

status register_user(const http_call& c, const register_request& q, const reply<created_key>& done) {
  WEIR_CHECK(check_accounts_are_local(*c.node));
  WEIR_TRY(const auto name, accounts::parse_user_name(q.name));
  WEIR_CHECK(check_password(q.password));
  const auto address = client_address(c);
  const auto attempt = "register " + address; // no user has a name with a space
  WEIR_CHECK(c.node->accounts->logins.begin(address, attempt, c.node->clock()));
  WEIR_CHECK(find_invitation(*c.newest(), q.code, c.node->clock()));
  c.node->accounts->logins.refund(address, attempt);
  const auto hashed = done.after<std::string>([c, name, code = q.code, done](const std::string& hash) {
    return add_invited_user(c, {name, false, hash, c.node->clock()}, code, done);
  });
  const auto checked = done.after<nothing>(
      [c, password = q.password, hashed](nothing) { return c.node->accounts->passwords->hash(password, hashed); });
  return c.in_background(checked, false,
                         [store = c.node->commits.records, name] { return check_no_such_owner(*store, name); });
}

struct checked_account {
  bool admin = false;
  std::uint64_t quota = 0;
  void describe(schema::builder& f) {
    f("admin", admin);
    f("quota", quota);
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
    f("level", level).one_of("read upload user admin");
    f("expires", expires, "0 is never.");
    f("account", account, "Null for a token whose owner has no account.");
    f("session", session, "The token was made by a login.");
  }
};

result<checked_token> check(const context& c, const no_request&) {
  if (c.who.token_hash.empty())
    return fail(errc::unauthenticated, "Send the token to check as `Authorization: Bearer TOKEN`.");
  accounts::api_key key;
  key.token.admin = c.who.admin;
  key.token.scopes = c.who.scopes;
  checked_token checked{c.who.owner, key_view::of(key).level, c.who.expires, {}};
  WEIR_TRY(checked.session, is_session(c.who, *c.newest()));
  WEIR_TRY(const auto account, c.newest()->find<user>(c.who.owner));
  if (account)
    checked.account = {account->value.admin, account->value.quota};
  return checked;
}

} // namespace login_ops

status admit_login(const http_call& c) {
  return c.node->accounts->logins.begin_request(login_ops::client_address(c), c.node->clock());
}

operations login_operations() {
  using namespace login_ops;
  return {
      define<login>("users.login", "POST /login", allow::anyone, "Exchange a name and password for a token.",
                    {.status = 201,
                     .secret = true,
                     .description = "The token is valid for 30 days. Repeated failures are answered with 429."}),
      define<check>("users.check", "GET /auth/check", access{access::role::account},
                    "Check a token. Nodes with --auth-url call this."),
      define<register_user>("users.register", "POST /register", allow::anyone,
                            "Create an account with an invitation, and log in.", {.status = 201, .secret = true}),
  };
}

} // namespace weir::api
