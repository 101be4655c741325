// The access tokens of users and of the operator. A token is shown once and stored as a hash.
#include "actors/accounts/users.hpp"
#include "actors/credentials/credentials.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::token_ops {

constexpr std::size_t max_name = 100;

bool is_node_token(const access_token& t) {
  return !t.revoked && t.instance.value.empty();
}

result<std::optional<stored<access_token>>> find_by_name(const records::reader& r, const std::string& name) {
  std::optional<stored<access_token>> found;
  WEIR_CHECK(r.each<access_token>([&](stored<access_token> t) {
    if (t.value.name == name && is_node_token(t.value))
      found = std::move(t);
    return !found;
  }));
  return found;
}

struct token_view : access_token {
  unix_ms last_use;
  void describe(schema::builder& f) {
    f.named("Token");
    f.record<access_token>(*this);
    f("lastUse", last_use, "To the minute; 0 is never.");
  }
};

result<page<token_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  page<token_view> found{{}, {}, r->at()};
  WEIR_CHECK(r->each<access_token>([&](const stored<access_token>& t) {
    if (is_node_token(t.value))
      found.items.push_back({t.value, c.node->uses->last(t.value.hash)});
  }));
  return found;
}

struct create_request {
  std::string name;
  owner_id owner;
  bool admin = false;
  std::optional<std::int64_t> lifetime;
  void describe(schema::builder& f) {
    f("name", name, "A unique name of at most 100 bytes.").required();
    f("owner", owner, "The user that the token acts as. The default is its name, or `local` for an admin token.");
    f("admin", admin, "Give it the operator's rights.");
    f("expires", lifetime,
      "How long the token is valid. The default is forever, or as long as the token that creates it.")
        .in(schema::unit::duration_ms);
  }
};

struct created_token : access_token {
  std::string text;
  void describe(schema::builder& f) {
    f.named("MadeToken");
    f.record<access_token>(*this);
    f("token", text);
  }
};

status create(const context& c, const create_request& q, const reply<created_token>& done) {
  if (q.name.size() > max_name)
    return fail(errc::invalid_argument, "`name` must have at most 100 bytes.", q.name, "100 characters");
  const auto text = make_token();
  const auto now = c.node->clock();
  const auto owner = !q.owner.value.empty() ? q.owner : q.admin ? operator_owner : owner_id{q.name};
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), time_after(now, q.lifetime)));
  const access_token made{token_hash(text), q.name, owner, q.admin, now, expires};
  auto build = [made](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto taken, find_by_name(newest, made.name));
    if (taken && taken->value.hash != made.hash)
      return fail(errc::already_exists, "A token of this name exists. Revoke it first.", made.name);
    transaction_builder t;
    if (!taken)
      t.create(made).say(event_kind::token_created, made.name, {}, {records::fact("admin", made.admin)});
    return t;
  };
  return c.commit(done.with<nothing>({made, text}), build, {.patient = false});
}

struct revoke_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The name of the token."); }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, find_by_name(*c.newest(), q.name));
  if (!found && accounts::find_user(*c.newest(), owner_id{q.name}))
    return fail(errc::not_found,
                "There is no such token, but there is a user of this name. `weir user disable` ends a user's access.",
                q.name);
  if (!found)
    return no_such("token", q.name);
  auto build = [name = q.name](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto current, find_by_name(newest, name));
    transaction_builder t;
    if (current)
      t.remove(*current).say(event_kind::token_revoked, name);
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

operations table() {
  return {
      define<list>("tokens.list", "GET /tokens", allow::admin, "List access tokens, without their text."),
      define<create>("tokens.create", "POST /tokens", allow::admin, "Create an access token.",
                     {.status = 201, .secret = true, .description = "The token is shown only once."}),
      define<revoke>("tokens.revoke", "DELETE /tokens/{name}", allow::admin,
                     "Revoke a token and end its open requests.",
                     {.description = "The S3 keys and share links that it created end with it. Other tokens and API "
                                     "keys of its owner keep working."}),
  };
}

} // namespace weir::api::token_ops
