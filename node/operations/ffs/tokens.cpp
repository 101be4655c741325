// The tokens of an FFS instance.
#include "node/operations/ffs/tokens.hpp"

#include "actors/credentials/credentials.hpp"
#include "actors/ffs/instances/instances.hpp"

namespace weir::api {

/// The bit numbers of ffs::scope.
enum class scope_name : std::uint8_t { read, store, wallet, admin };

ffs::made_token new_instance_token(const instance_id& of, const ffs::token_wish& wanted, unix_ms now) {
  auto text = make_token();
  access_token record{token_hash(text), wanted.name, ffs::owner_of(of), false, now, wanted.expires, false, of,
                      wanted.scopes};
  return {std::move(record), std::move(text)};
}

} // namespace weir::api

namespace weir::schema {
WEIR_DEFINE_SCHEMA_TYPE(api::scope_name, enumeration("read store wallet admin", "Scope"))
}

namespace weir::api::ffs_token_ops {

struct token_view {
  access_token record;
  std::vector<scope_name> scopes;
  unix_ms last_use;

  static token_view of(const context& c, const access_token& t) {
    token_view view{t, {}, c.node->uses->last(t.hash)};
    for (const auto name : {scope_name::read, scope_name::store, scope_name::wallet, scope_name::admin})
      if ((t.scopes >> static_cast<unsigned>(name) & 1) != 0)
        view.scopes.push_back(name);
    return view;
  }
  void describe(schema::builder& f) {
    f.named("InstanceToken");
    f("name", record.name);
    f("instance", record.instance);
    f("scopes", scopes);
    f("created", record.created);
    f("expires", record.expires, "0 is never.");
    f("lastUse", last_use, "To the minute; 0 is never.");
  }
};

result<page<token_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(const auto tokens, ffs::tokens_of(*r, c.instance));
  page<token_view> found{{}, {}, r->at()};
  for (const auto& t : tokens)
    found.items.push_back(token_view::of(c, t));
  return found;
}

struct create_request {
  std::string name;
  std::optional<std::vector<std::string>> scopes;
  std::optional<std::int64_t> lifetime;
  std::vector<scope_name> scope_list;
  unix_ms expires_at;
  void describe(schema::builder& f) {
    f("name", name, "A name that is unique in the instance.").required();
    f("scopes", scopes, "Any of read, store, wallet and admin. The default is all that the caller has.").or_single();
    f("expires", lifetime,
      "How long the token is valid. The default is forever, or as long as the token that creates it.")
        .in(schema::unit::duration_ms);
    f.rpc_only_from_here();
    f("scopeList", scope_list);
    f("expiresAt", expires_at);
  }
};

result<std::uint32_t> scopes_of(const create_request& q) {
  std::uint32_t bits = q.scopes || !q.scope_list.empty() ? 0 : ffs::scope::all;
  for (const auto name : q.scope_list)
    bits |= 1U << static_cast<unsigned>(name);
  for (const auto& text : q.scopes.value_or(std::vector<std::string>{})) {
    const auto named = ffs::scopes_from_text(text);
    if (!named)
      return fail(errc::invalid_argument, "There is no such scope.", text, ffs::scopes_text(ffs::scope::all));
    bits |= *named;
  }
  return bits;
}

struct created_token : token_view {
  std::string text;
  void describe(schema::builder& f) {
    token_view::describe(f);
    f.named("MadeInstanceToken");
    f("token", text);
  }
};

status create(const context& c, const create_request& q, const reply<created_token>& done) {
  WEIR_CHECK(ffs::check_name(q.name));
  WEIR_TRY(const auto wanted, scopes_of(q));
  const auto granted = wanted & c.who.scopes;
  if (granted == 0)
    return fail(errc::invalid_argument, "A token needs at least one scope that the caller has.", {},
                ffs::scopes_text(c.who.scopes));
  const auto now = c.node->clock();
  const auto requested = q.lifetime || q.expires_at.value == 0 ? time_after(now, q.lifetime) : q.expires_at;
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), requested));
  const auto made = new_instance_token(c.instance, {q.name, granted, expires}, now);
  return c.commit(
      done.with<nothing>({token_view::of(c, made.record), made.text}),
      [record = made.record](const records::reader& newest, nothing) { return ffs::add_token(newest, record); });
}

struct revoke_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The name of the token."); }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  auto build = [id = c.instance, name = q.name](const records::reader& newest, bool& tried) {
    auto t = ffs::revoke_token(newest, id, name);
    // On a retry, a token that is gone was revoked by the first attempt.
    const bool revoked = std::exchange(tried, true) && !t && t.error().code == errc::not_found;
    return revoked ? result<transaction_builder>{transaction_builder{}} : std::move(t);
  };
  return c.commit(done.with<bool>({}), build);
}

operations table() {
  return {
      define<list>("ffs.tokens.list", "GET /ffs/instances/{instance}/tokens", allow::tenant_admin,
                   "List the tokens of an instance, without their text."),
      define<create>("ffs.tokens.create", "POST /ffs/instances/{instance}/tokens", allow::tenant_admin,
                     "Create a token of an instance.",
                     {.status = 201,
                      .secret = true,
                      .description = "The token is shown only once, and has at most the scopes of the caller."}),
      define<revoke>("ffs.tokens.revoke", "DELETE /ffs/instances/{instance}/tokens/{name}", allow::tenant_admin,
                     "Revoke a token and close its open watches."),
  };
}

} // namespace weir::api::ffs_token_ops
