// The API keys of users. A key is an access token that its user manages, with a level that limits what it may do.
#include "messages/types/text.hpp"
#include "node/operations/accounts/accounts.hpp"

#include <algorithm>

namespace weir::api {

key_view key_view::of(const accounts::api_key& key, unix_ms last_use) {
  const auto& t = key.token;
  const char* level = t.admin                        ? "admin"
                      : t.scopes == upload_scope     ? "upload"
                      : t.scopes == ffs::scope::read ? "read"
                                                     : "user";
  return {key.id(), key.listing.label, level, key.listing.session, t.created, t.expires, last_use};
}

void key_view::describe(schema::builder& f) {
  f.named("ApiKey");
  f("id", id);
  f("label", label);
  f("level", level).one_of("read upload user admin");
  f("session", session, "The key was made by a login.");
  f("created", created);
  f("expires", expires, "0 is never.");
  f("lastUse", last_use, "To the minute; 0 is never.");
}

void created_key::describe(schema::builder& f) {
  key_view::describe(f);
  f.named("CreatedApiKey");
  f("user", user);
  f("token", token);
}

new_key new_key::make(const owner_id& owner, std::string_view level, const std::string& label, unix_ms now,
                      unix_ms expires) {
  new_key made;
  made.text = make_token();
  made.listing = {owner, token_hash(made.text), label};
  made.token.hash = made.listing.hash;
  made.token.name = owner.value + ":" + made.id();
  made.token.owner = owner;
  made.token.admin = level == "admin";
  made.token.created = now;
  made.token.expires = expires;
  made.token.scopes = level == "upload" ? upload_scope : level == "read" ? ffs::scope::read : ffs::scope::all;
  return made;
}

bool new_key::is_stored(const records::reader& r) const {
  return r.get<access_token>(token.hash).ok();
}

namespace api_key_ops {

constexpr std::size_t max_label = 100;
constexpr std::int64_t max_lifetime_seconds = 100LL * 366 * 24 * 3600;

result<page<key_view>> list(const context& c, const user_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, find_account(c.who, *r, q.name));
  WEIR_TRY(const auto keys, accounts::keys_of(*r, account.value.name));
  page<key_view> found{{}, {}, r->at()};
  for (const auto& key : keys)
    found.items.push_back(key_view::of(key, c.node->uses->last(key.token.hash)));
  return found;
}

struct create_request : user_request {
  std::string label, level;
  std::optional<std::int64_t> seconds;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("label", label, "What the key is for, in at most 100 bytes.");
    f("level", level, "What the key may do. The default is `user`.").one_of("read upload user admin");
    f("expires", seconds, "How long the key is valid. The default is forever, or as long as the key that creates it.")
        .in(schema::unit::seconds)
        .range(1, max_lifetime_seconds);
  }
};

status create(const context& c, const create_request& q, const reply<created_key>& done) {
  WEIR_CHECK(check_accounts_are_local(*c.node));
  if (q.label.size() > max_label || !is_utf8(q.label))
    return fail(errc::invalid_argument, "`label` must be UTF-8 text of at most 100 bytes.", {}, "100");
  WEIR_TRY(const auto account, find_account(c.who, *c.newest(), q.name));
  const auto now = c.node->clock();
  const auto requested = time_after(now, q.seconds ? std::optional{*q.seconds * 1000} : std::nullopt);
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), requested));
  const auto key = new_key::make(account.value.name, q.level, q.label, now, expires);
  auto build = [key, by_admin = c.who.admin](const records::reader& newest, nothing) -> result<transaction_builder> {
    transaction_builder t;
    if (key.is_stored(newest))
      return t;
    WEIR_TRY(const auto owner, accounts::find_user(newest, key.token.owner));
    if (owner.value.deleting)
      return fail(errc::precondition, "The user is being deleted.", owner.value.name.value);
    if (key.token.admin && !(by_admin && owner.value.admin))
      return fail(errc::forbidden, "An admin key can be made only for an admin, and only with an admin token.");
    t.update(owner, owner.value); // so that a concurrent demotion or deletion sees the key
    WEIR_CHECK(accounts::add_key(newest, key, t));
    return t;
  };
  return c.commit(done.with<nothing>(key.view()), build, {.patient = false});
}

struct revoke_request : user_request {
  std::string id;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("id", id, "The id of the key.");
  }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, find_account(c.who, *r, q.name));
  WEIR_TRY(const auto keys, accounts::keys_of(*r, account.value.name));
  const auto key = std::ranges::find(keys, q.id, &accounts::api_key::id);
  if (key == keys.end())
    return no_such("API key", q.id.substr(0, 16));
  if (key->token.admin && !c.who.admin)
    return fail(errc::forbidden, "An admin key can be revoked only with an admin token.");
  auto build = [key = *key](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto token, newest.find<access_token>(key.token.hash));
    transaction_builder t;
    if (token)
      accounts::revoke_key(key, t.must_be_unchanged(*token));
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

operations table() {
  return {
      define<list>("users.keys.list", "GET /users/{name}/keys", allow::account_reader,
                   "List a user's API keys and sessions, without their text."),
      define<create>("users.keys.create", "POST /users/{name}/keys", allow::account_admin, "Create an API key.",
                     {.status = 201, .secret = true, .description = "The key is shown only once."}),
      define<revoke>("users.keys.revoke", "DELETE /users/{name}/keys/{id}", allow::account_admin,
                     "Revoke an API key or end a session.",
                     {.description = "The S3 keys and share links that an API key created end with it."}),
  };
}

} // namespace api_key_ops

} // namespace weir::api
