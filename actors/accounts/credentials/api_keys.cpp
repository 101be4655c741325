#include "actors/accounts/credentials/api_keys.hpp"

#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::credentials {

namespace {

constexpr std::size_t max_key_label = 100;
constexpr std::int64_t session_lifetime_ms = 30LL * 24 * 3600 * 1000;

/// Stores the key if `check` accepts the newest record of its user.
task<created_key> store_key(const request_context& c, const new_key& key,
                            const std::function<status(const records::reader&, const accounts::user&)>& check) {
  auto add = [key, check](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_TRY(const auto owner, accounts::find_user(newest, key.token.owner));
    WEIR_CHECK(check(newest, owner.value));
    t.update(owner, owner.value); // so that a concurrent change or deletion of the user sees the key
    if (key.token.admin)
      WEIR_CHECK(touch_makers(newest, key.token.maker_users, key.token.owner, t));
    return accounts::add_key(newest, key, t);
  };
  return store_credential(c, key.token, key.view(), add);
}

task<created_key> create_user_key(const request_context& c, const create_api_key& q) {
  WEIR_CHECK(credential_service::of(c).options.check_local());
  if (q.label.size() > max_key_label || !is_utf8(q.label))
    return fail(errc::invalid_argument, "`label` must be UTF-8 text of at most 100 bytes.", {}, "100");
  WEIR_TRY(const auto account, accounts::find_account(c.who, *c.newest(), q.name));
  const auto now = c.now();
  const auto requested = time_after(now, q.seconds ? std::optional{*q.seconds * 1000} : std::nullopt);
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), requested));
  auto key = new_key::make(account.value.name, q.level, q.label, now, expires);
  WEIR_TRY(const auto by, maker_of(c.who, *c.newest()));
  by.mark(key.token);
  auto check = [admin = key.token.admin, by_admin = c.who.admin](auto&, const accounts::user& owner) -> status {
    if (owner.deleting)
      return fail(errc::precondition, "The user is being deleted.", owner.name.value);
    if (admin && !(by_admin && owner.admin))
      return fail(errc::forbidden, "An admin key can be made only for an admin, and only with an admin token.");
    return {};
  };
  return store_key(c, key, check);
}

task<created_key> create_session(const request_context& c, const open_session& q) {
  auto check = [verified = q.verified](const records::reader& newest, const accounts::user& current) -> status {
    if (current.password_hash != verified.password_hash || current.admin != verified.admin)
      return wrong_name_or_password();
    return accounts::check_enabled(newest, current.name);
  };
  return store_key(c, new_key::make_session(q.verified, c.now()), check);
}

task<std::string> create_cookie(const request_context& c, const open_sign_in& q) {
  const auto cookie = make_cookie(c.who.owner);
  auto build = [cookie, token = q.token, now = c.now()](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(add_sign_in(newest, cookie, token, now, t));
    return t;
  };
  return c.commit(build, {.patient = false}).map([cookie](nothing) { return std::string{cookie}; });
}

task<nothing> revoke_cookie(const request_context& c, const close_sign_in& q) {
  auto build = [cookie = q.cookie](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(end_sign_in(newest, cookie, t));
    return t;
  };
  return c.commit(build, {.patient = false});
}

task<nothing> revoke_user_key(const request_context& c, const revoke_api_key& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto account, accounts::find_account(c.who, *state, q.name));
  WEIR_TRY(const auto keys, accounts::keys_of(*state, account.value.name));
  const auto key = std::ranges::find(keys, q.id, &accounts::api_key::id);
  if (key == keys.end())
    return no_such("API key", q.id.substr(0, 16));
  if (key->token.admin && !c.who.admin)
    return fail(errc::forbidden, "An admin key can be revoked only with an admin token.");
  return revoke_credential(c, key->token, [key = *key](const records::reader&, transaction_builder& t) {
    accounts::revoke_key(key, t);
    return status{};
  });
}

} // namespace

const char* level_of(bool admin, std::uint32_t scopes) {
  if (admin || scopes == ffs::scope::all)
    return admin ? "admin" : "user";
  return scopes == upload_scope ? "upload" : scopes == append_scopes ? "append" : "read";
}

std::uint32_t scopes_of_level(std::string_view level) {
  if (level == "admin" || level == "user")
    return ffs::scope::all;
  return level == "upload" ? upload_scope : level == "append" ? append_scopes : ffs::scope::read;
}

error wrong_name_or_password() {
  return fail(errc::unauthenticated, "The user name or the password is wrong.");
}

key_view key_view::of(const accounts::api_key& key, unix_ms last_use) {
  const auto& [listing, t] = key;
  return {key.id(), listing.label, level_of(t.admin, t.scopes), listing.session, t.created, t.expires, last_use,
          t.hash,   t.maker};
}

new_key new_key::make(const owner_id& owner, std::string_view level, const std::string& label, unix_ms now,
                      unix_ms expires) {
  new_key made;
  made.text = make_token();
  made.listing = {owner, token_hash(made.text), label};
  made.token = {made.listing.hash, {}, owner, level == "admin", now, expires};
  made.token.name = owner.value + ":" + made.id();
  made.token.scopes = scopes_of_level(level.empty() ? "user" : level);
  return made;
}

new_key new_key::make_session(const accounts::user& of, unix_ms now) {
  auto key = make(of.name, of.admin ? "admin" : "user", "login", now, unix_ms{now.value + session_lifetime_ms});
  key.listing.session = true;
  maker{"user:" + of.name.value, of.maker_users}.mark(key.token);
  return key;
}

void credential_service::serve_api_keys() {
  serve(create_user_key);
  serve(create_session);
  serve(create_cookie);
  serve(revoke_cookie);
  serve(revoke_user_key);
}

} // namespace weir::credentials
