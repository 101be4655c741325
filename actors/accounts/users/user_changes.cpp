// Creates and changes users, and marks them for deletion.
#include "actors/accounts/credentials/api_keys.hpp"
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/issued_keys.hpp"
#include "actors/accounts/users/account_service.hpp"
#include "actors/accounts/users/passwords.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/makers.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::accounts {

namespace {

/// Returns an empty text when there is no password.
task<std::string> hash_if_given(const request_context& c, const std::optional<std::string>& password) {
  if (!password)
    return std::string{};
  WEIR_CHECK(check_lasting(c.who, *c.newest(), "set a password"));
  return hash_password(c, *password);
}

task<created_user> create_account(const request_context& c, const create_user& q) {
  WEIR_CO_CHECK(account_service::of(c).parts.options.check_local());
  WEIR_CO_TRY(const auto name, parse_user_name(q.name));
  WEIR_CO_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), {}));
  WEIR_AWAIT(const auto hash, hash_if_given(c, q.password));
  user made{name, q.admin, hash, c.now(), q.quota};
  WEIR_CO_TRY(made.limits, q.limits.applied_to({}));
  auto key = credentials::new_key::make(name, q.admin ? "admin" : "user", "first key", made.created, expires);
  WEIR_CO_TRY(const auto by, credentials::maker_of(c.who, *c.newest()));
  by.mark(key.token);
  if (q.password)
    by.mark(made);
  auto add = [made, key](const records::reader& newest, transaction_builder& t) -> status {
    WEIR_CHECK(add_user(newest, made, t));
    if (made.admin)
      WEIR_CHECK(credentials::touch_makers(newest, key.token.maker_users, {}, t));
    return add_key(newest, key, t);
  };
  WEIR_AWAIT_CHECK(credentials::commit_credential(c, key.token, false, add));
  crash_point("user.created");
  co_return created_user{user_view::of(made), key.text, expires};
}

/// Otherwise an admin's lesser key could set a password and log in with all rights.
result<stored<user>> find_to_change(const caller& who, const records::reader& state, const std::string& name) {
  WEIR_TRY(auto found, find_account(who, state, name));
  if (found.value.admin && !who.admin)
    return fail(errc::forbidden, "An admin's account can be changed only with an admin token.");
  return found;
}

/// Ends or keeps what the user has issued for others. Only the operator may keep it, or learn of it.
result<std::vector<credentials::issued_key>> settle_issued_keys(const request_context& c, const records::reader& state,
                                                                const credentials::withdrawal& of, bool keeps,
                                                                transaction_builder& t) {
  std::vector<credentials::issued_key> none;
  if (!keeps) {
    WEIR_TRY(auto ended, credentials::end_issued_keys(state, of, c.now(), t));
    return c.who.admin ? ended : none;
  }
  if (!c.who.admin)
    return fail(errc::forbidden, "Only the operator may use `keepIssuedKeys`.");
  WEIR_CHECK(credentials::keep_issued_keys(state, of, c.now(), t));
  return none;
}

/// Only the operator may keep a credential, or learn of any.
result<credentials::operator_credentials> end_made_credentials(const request_context& c, const records::reader& state,
                                                               const credentials::withdrawal& of,
                                                               transaction_builder& t) {
  if (!c.who.admin && !of.keep.empty())
    return fail(errc::forbidden, "Only the operator may use `keep`.");
  WEIR_TRY(auto all, credentials::end_credentials_of_user(state, c.now(), of, t));
  return c.who.admin ? all : credentials::operator_credentials{};
}

/// A password that the user sets is not revoked when the maker of their key is removed.
status mark_password(const caller& who, const records::reader& state, user& changed, transaction_builder& t) {
  WEIR_TRY(auto by, credentials::maker_of(who, state));
  if (who.owner == changed.name)
    by.users.clear();
  by.mark(changed);
  return changed.admin ? credentials::touch_makers(state, by.users, changed.name, t) : status{};
}

status check_may_update(const request_context& c, const update_user& q) {
  const auto& options = account_service::of(c).parts.options;
  if (q.password || q.admin || q.quota || !q.limits.empty())
    WEIR_CHECK(options.check_local());
  WEIR_CHECK(find_to_change(c.who, *c.newest(), q.name));
  if (!c.who.admin && (q.admin || q.disabled || q.quota))
    return fail(errc::forbidden, "Only the operator may change `admin`, `disabled` or `quota`.");
  if (!c.who.admin && !q.limits.empty())
    return fail(errc::forbidden, "Only the operator may change the limits of a user.");
  if (q.admin.value_or(false))
    WEIR_CHECK(check_lasting(c.who, *c.newest(), "make a user an admin"));
  if (q.budget && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may change `budget`.");
  if (q.budget && options.is_auth_server)
    return fail(errc::precondition, "An auth server makes no deals. Set `budget` on each node that pays.");
  return {};
}

task<user_view> update_account(const request_context& c, const update_user& q) {
  WEIR_CO_CHECK(check_may_update(c, q));
  WEIR_CO_TRY(const auto own, q.address && !q.address->empty() ? filecoin::parse_address(*q.address) : address{});
  WEIR_AWAIT(const auto hash, hash_if_given(c, q.password));
  auto build = [&](const records::reader& newest, user_view& view) -> result<transaction_builder> {
    WEIR_TRY(const auto before, find_to_change(c.who, newest, q.name));
    auto after = before.value;
    after.password_hash = q.password ? hash : after.password_hash;
    after.address = q.address ? own : after.address;
    after.admin = q.admin.value_or(after.admin);
    after.disabled = q.disabled.value_or(after.disabled);
    after.quota = q.quota.value_or(after.quota);
    WEIR_TRY(after.limits, q.limits.applied_to(after.limits));
    view = user_view::of(after);
    transaction_builder t;
    if (q.password)
      WEIR_CHECK(mark_password(c.who, newest, after, t));
    WEIR_CHECK(change_user(newest, before, after, c.who.token_hash, t));
    const bool demotes = before.value.admin && !after.admin;
    const credentials::withdrawal of{after.name, q.keep, !demotes};
    const bool withdraws = demotes || q.disabled.value_or(false);
    if (withdraws) {
      WEIR_TRY(view.of_operator, end_made_credentials(c, newest, of, t));
    }
    if (withdraws || q.keep_issued_keys) {
      WEIR_TRY(view.ended_keys, settle_issued_keys(c, newest, of, q.keep_issued_keys, t));
    }
    WEIR_TRY(view.budget, change_user_budget(newest, after.name, q.budget, c.current_epoch(), t));
    return t;
  };
  if (user_view preview; q.dry_run) {
    WEIR_CO_CHECK(build(*c.newest(), preview));
    co_return preview;
  }
  WEIR_AWAIT(auto changed, c.commit<user_view>(build, {.patient = false}));
  crash_point("user.changed");
  co_return changed;
}

status check_may_delete_collections(const caller& who, const records::reader& state, const owner_id& owner) {
  status allowed;
  auto check = [&](const stored<collection_name>& row) {
    allowed = collections::check_may_release_name(who, state, row.value.id);
    return allowed.ok();
  };
  WEIR_CHECK(state.each<collection_name>(check, {records::encode_prefix(owner), {}}));
  return allowed;
}

task<deletion_started> mark_for_deletion(const request_context& c, const delete_user& q) {
  deletion_started started;
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto before, find_to_change(c.who, newest, q.name));
    transaction_builder t;
    WEIR_CHECK(collections::check_no_locks(newest, before.value.name, clock_reading{c.env()}));
    WEIR_CHECK(check_may_delete_collections(c.who, newest, before.value.name));
    const credentials::withdrawal of{before.value.name, q.keep};
    if (!before.value.deleting) { // else an attempt with an unknown outcome has listed them
      WEIR_TRY(started.of_operator, end_made_credentials(c, newest, of, t));
      WEIR_TRY(started.ended_keys, settle_issued_keys(c, newest, of, q.keep_issued_keys, t));
    }
    WEIR_CHECK(begin_deletion(newest, before, t));
    WEIR_CHECK(unbind_all_of(newest, before.value.name, t));
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build, {.patient = false}));
  crash_point("user.marked");
  co_return started;
}

task<nothing> mirror_account(const request_context& c, const mirror_user& q) {
  auto build = [q, now = c.now()](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.find<user>(q.name));
    if (!before) {
      user made{q.name, q.admin, {}, now, q.quota};
      WEIR_TRY(made.limits, q.limits.applied_to({}));
      WEIR_CHECK(add_user(newest, made, t));
    } else if (!before->value.disabled) {
      auto after = before->value;
      after.admin = q.admin;
      after.quota = q.quota;
      WEIR_TRY(after.limits, q.limits.applied_to(after.limits));
      WEIR_CHECK(change_user(newest, *before, after, {}, t));
      if (before->value.admin && !after.admin) {
        WEIR_CHECK(credentials::end_credentials_of_user(newest, now, {q.name}, t));
        WEIR_CHECK(credentials::end_issued_keys(newest, {q.name}, now, t));
      }
    }
    return t;
  };
  return c.owner().commit(build, {.patient = false});
}

} // namespace

void account_service::serve_users() {
  serve(create_account);
  serve(update_account);
  serve(mark_for_deletion);
  serve(mirror_account);
}

} // namespace weir::accounts
