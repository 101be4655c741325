// Login and registration, with the limit on failed attempts.
#include "actors/accounts/credentials/api_keys.hpp"
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/invitation_codes.hpp"
#include "actors/accounts/users/account_service.hpp"
#include "actors/accounts/users/owners.hpp"
#include "actors/accounts/users/passwords.hpp"
#include "messages/types/text.hpp"

namespace weir::accounts {

namespace {

task<nothing> count_request(const request_context& c, const count_login_request& q) {
  return to_result(account_service::of(c).logins.begin_request(q.client, c.now()));
}

/// Returns the address that the request counts for.
result<std::string> counted_client(const request_context& c, const log_in& q) {
  if (!q.client.empty())
    return q.client;
  std::string unknown = "unknown";
  WEIR_CHECK(account_service::of(c).logins.begin_request(unknown, c.now()));
  return unknown;
}

task<credentials::created_key> check_login(const request_context& c, const log_in& q) {
  auto& accounts = account_service::of(c);
  WEIR_CO_TRY(const auto client, counted_client(c, q));
  WEIR_CO_CHECK(accounts.parts.options.check_local());
  const auto name = ascii_lower(q.name.substr(0, 100));
  WEIR_CO_CHECK(accounts.logins.begin(client, name, c.now()));
  WEIR_CO_TRY(const auto found, c.newest()->find<user>(owner_id{name}));
  const auto account = found ? found->value : user{};
  WEIR_AWAIT(const bool matches, verify_password(c, q.password, account.password_hash));
  if (!matches)
    co_return credentials::wrong_name_or_password();
  accounts.logins.refund(client, name);
  WEIR_AWAIT(auto session, c.ask(credentials::open_session{account}));
  co_return session;
}

result<stored<invitation>> find_unused_invitation(const records::reader& state, const std::string& code, unix_ms now) {
  WEIR_TRY(auto found, invitation_with_code(state, code));
  if (!found || (found->value.expires.value != 0 && found->value.expires < now))
    return fail(errc::not_found, "There is no such invitation, or it has expired. Ask an admin for a new one.");
  if (!found->value.claimed_by.value.empty())
    return fail(errc::precondition, "The invitation was already used. Ask an admin for a new one.");
  WEIR_TRY(const auto creator, state.find<user>(found->value.created_by));
  if (creator && creator->value.disabled)
    return fail(errc::not_found, "The admin who made this invitation is disabled or deleted. Ask for a new one.");
  return *std::move(found);
}

task<credentials::created_key> add_invited_user(const request_context& c, const register_user& q) {
  auto& accounts = account_service::of(c);
  WEIR_CO_TRY(const auto client, counted_client(c, q));
  WEIR_CO_CHECK(accounts.parts.options.check_local());
  WEIR_CO_TRY(const auto name, parse_user_name(q.name));
  WEIR_CO_CHECK(check_password(q.password));
  const auto attempt = "register " + client; // no user has a name with a space
  WEIR_CO_CHECK(accounts.logins.begin(client, attempt, c.now()));
  WEIR_CO_CHECK(find_unused_invitation(*c.newest(), q.code, c.now()));
  accounts.logins.refund(client, attempt);

  // A person who registered under the name of an owner without an account would get that owner's data.
  auto is_owner = [store = c.env().commits.records, name] { return owns_anything(*store, name); };
  WEIR_AWAIT(const bool taken, c.run_blocking(pool_lane::read, is_owner));
  if (taken)
    co_return fail(errc::already_exists, "This name is taken. Choose another.", name.value);

  WEIR_AWAIT(const auto hash, hash_password(c, q.password));
  user made{name, false, hash, c.now()};
  made.maker = "user:" + name.value;
  const auto key = credentials::new_key::make_session(made, made.created);
  auto add = [&](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_TRY(const auto invited, find_unused_invitation(newest, q.code, made.created));
    auto claimed = invited.value;
    claimed.claimed_by = name;
    made.quota = claimed.quota;
    made.limits = claimed.limits;
    WEIR_CHECK(add_user(newest, made, t.update(invited, claimed)));
    return add_key(newest, key, t);
  };
  WEIR_AWAIT_CHECK(credentials::commit_credential(c, key.token, false, add));
  crash_point("user.registered");
  co_return key.view();
}

} // namespace

void account_service::serve_logins() {
  serve(count_request);
  serve(check_login);
  serve(add_invited_user);
}

} // namespace weir::accounts
