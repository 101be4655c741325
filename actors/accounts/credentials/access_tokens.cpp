// The tokens of the node and of FFS instances. A token is shown once and stored as a hash.
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/lookup.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/model/ffs/instances.hpp"

namespace weir::schema {
WEIR_DEFINE_SCHEMA_TYPE(credentials::scope_name, enumeration("read store wallet admin", "Scope"))
}

namespace weir::credentials {

namespace {

constexpr std::size_t max_token_name = 100;
constexpr std::int64_t sign_in_lifetime_ms = 24LL * 3600 * 1000;

/// An empty `instance` means the tokens of the node.
result<std::optional<access_token>> token_named(const records::reader& state, const instance_id& instance,
                                                const std::string& name) {
  WEIR_TRY(const auto tokens, instance.value.empty() ? node_tokens(state) : ffs::tokens_of(state, instance));
  const auto found = std::ranges::find(tokens, name, &access_token::name);
  return found == tokens.end() ? std::nullopt : std::optional{*found};
}

task<std::optional<access_token>> find_token(const request_context& c, const instance_id& instance,
                                             const std::string& name) {
  return c.run_blocking(pool_lane::read,
                        [state = c.newest(), instance, name] { return token_named(*state, instance, name); });
}

error token_name_taken(const std::string& name) {
  return fail(errc::already_exists, "A token of this name exists. Revoke it first.", name);
}

/// No record is keyed by a token's name, so two transactions that take the same name do not conflict.
template <class View, class Add>
task<View> store_named_token(const request_context& c, access_token made, View shown, Add add) {
  auto& pending = credential_service::of(c).pending_names;
  if (!pending.emplace(made.instance, made.name).second)
    co_return token_name_taken(made.name);
  WEIR_AWAIT_RESULT(auto outcome, store_credential(c, made, std::move(shown), add));
  pending.erase({made.instance, made.name});
  co_return outcome;
}

/// A sign-in token can create credentials that never expire, so a caller that expires must not get one.
status check_sign_in_request(const caller& who, const create_token& q) {
  if (!q.admin || !q.owner.value.empty())
    return fail(errc::invalid_argument, "`signIn` needs `admin`, and cannot be combined with `owner`.");
  if (q.lifetime.value_or(0) > sign_in_lifetime_ms)
    return fail(errc::invalid_argument, "A sign-in token lasts at most a day. Shorten or omit `expires`.", {}, "1d");
  if (who.expires.value != 0)
    return fail(errc::forbidden, "Only an admin token that does not expire can create a sign-in token.");
  return {};
}

task<created_token> create_node_token(const request_context& c, const create_token& q) {
  if (q.name.size() > max_token_name)
    return fail(errc::invalid_argument, "`name` must have at most 100 bytes.", q.name, "100 characters");
  if (q.admin && q.append_only)
    return fail(errc::invalid_argument,
                "An admin token cannot be append-only. Use `owner` local for the operator's data.");
  if (q.metrics && (q.admin || q.append_only || !q.owner.value.empty()))
    return fail(errc::invalid_argument, "`metrics` cannot be combined with `admin`, `appendOnly` or `owner`.");
  if (q.sign_in)
    WEIR_CHECK(check_sign_in_request(c.who, q));
  const auto text = make_token();
  const auto now = c.now();
  const auto owner = !q.owner.value.empty() ? q.owner : q.admin ? operator_owner : owner_id{q.name};
  const auto lifetime = q.sign_in ? q.lifetime.value_or(sign_in_lifetime_ms) : q.lifetime;
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), time_after(now, lifetime)));
  access_token made{token_hash(text), q.name, owner, q.admin, now, expires};
  made.scopes = q.metrics ? metrics_scope : q.append_only ? append_scopes : 0;
  WEIR_TRY(const auto by, maker_of(c.who, *c.newest()));
  by.mark(made);
  auto add = [made, sign_in = q.sign_in](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_TRY(const auto taken, token_named(newest, {}, made.name));
    if (taken)
      return token_name_taken(made.name);
    if (has_operator_rights(made))
      WEIR_CHECK(touch_makers(newest, made.maker_users, {}, t));
    if (sign_in) // its mark is a listing among the operator's sessions
      return accounts::add_key(newest, {{made.owner, made.hash, "sign-in link", true}, made}, t);
    t.create(made).say(event_kind::token_created, made.name, {}, {records::fact("admin", made.admin)});
    return {};
  };
  return store_named_token(c, made, created_token{made, text}, add);
}

/// Returns whether there is an unused one of this name.
task<bool> revoke_join_token(const request_context& c, std::string name) {
  WEIR_CO_TRY(const auto all, c.newest()->list<cluster::member_invitation>());
  const auto found = std::ranges::find(all, name, [](const auto& row) { return join_token_name(row.value.key); });
  if (found == all.end() || !found->value.used_by.empty())
    co_return false;
  const auto erase = [&](const records::reader&, transaction_builder& t) {
    t.erase(found->value).say(event_kind::token_revoked, name);
    return status{};
  };
  WEIR_AWAIT_CHECK(revoke_credential(c, found->value, erase));
  co_return true;
}

task<nothing> revoke_node_token(const request_context& c, const revoke_token& q) {
  WEIR_AWAIT(const auto found, find_token(c, {}, q.name));
  WEIR_AWAIT(const bool was_join_token, found ? task<bool>{false} : revoke_join_token(c, q.name));
  if (was_join_token)
    co_return nothing{};
  if (!found && accounts::find_user(*c.newest(), owner_id{q.name}))
    co_return fail(
        errc::not_found,
        "There is no such token, but there is a user of this name. `weir user disable` ends a user's access.", q.name);
  if (!found)
    co_return no_such("token", q.name);
  WEIR_AWAIT_CHECK(revoke_credential(c, *found, [token = *found](const records::reader&, transaction_builder& t) {
    t.erase(token).say(event_kind::token_revoked, token.name);
    return status{};
  }));
  co_return nothing{};
}

result<std::uint32_t> requested_scopes(const create_instance_token& q) {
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

task<created_instance_token> create_ffs_token(const request_context& c, const create_instance_token& q) {
  WEIR_CHECK(ffs::check_name(q.name));
  WEIR_TRY(const auto wanted, requested_scopes(q));
  const auto granted = wanted & c.who.scopes;
  if (granted == 0)
    return fail(errc::invalid_argument, "A token needs at least one scope that the caller has.", {},
                ffs::scopes_text(c.who.scopes));
  const auto now = c.now();
  const auto requested = q.lifetime || q.expires_at.value == 0 ? time_after(now, q.lifetime) : q.expires_at;
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), requested));
  auto made = new_instance_token(c.instance, {q.name, granted, expires}, now);
  WEIR_TRY(const auto by, maker_of(c.who, *c.newest()));
  by.mark(made.record);
  auto add = [record = made.record](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_TRY(t, ffs::add_token(newest, record));
    return {};
  };
  return store_named_token(c, made.record, created_instance_token{instance_token_view::of(made.record), made.text},
                           add);
}

task<nothing> revoke_ffs_token(const request_context& c, const revoke_instance_token& q) {
  WEIR_AWAIT(const auto found, find_token(c, c.instance, q.name));
  if (!found)
    co_return no_such("token", q.name);
  auto erase = [token = *found](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_TRY(t, ffs::revoke_token(newest, token.instance, token.name));
    return {};
  };
  WEIR_AWAIT_CHECK(revoke_credential(c, *found, erase));
  co_return nothing{};
}

} // namespace

instance_token_view instance_token_view::of(const access_token& token, unix_ms last_use) {
  instance_token_view view{token, {}, last_use};
  for (const auto name : {scope_name::read, scope_name::store, scope_name::wallet, scope_name::admin})
    if ((token.scopes >> static_cast<unsigned>(name) & 1) != 0)
      view.scopes.push_back(name);
  return view;
}

void credential_service::serve_tokens() {
  serve(create_node_token);
  serve(revoke_node_token);
  serve(create_ffs_token);
  serve(revoke_ffs_token);
}

} // namespace weir::credentials
