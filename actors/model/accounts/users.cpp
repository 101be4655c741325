#include "actors/model/accounts/users.hpp"

#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::accounts {

namespace {

constexpr std::size_t max_user_name = 64;

template <class Record>
status erase_all_of(const records::reader& state, const owner_id& owner, transaction_builder& t) {
  return state.each<Record>([&](const stored<Record>& r) { t.erase(r.value); }, {records::encode_prefix(owner), {}});
}

/// The operator can revoke a key as a plain token, which leaves its listing behind.
status erase_stale_listings(const records::reader& state, const std::vector<api_key>& keys, const owner_id& owner,
                            transaction_builder& t) {
  auto visit = [&](const stored<user_key>& listed) {
    if (std::ranges::none_of(keys, [&](const api_key& key) { return key.token.hash == listed.value.hash; }))
      t.erase(listed.value);
  };
  return state.each<user_key>(visit, {records::encode_prefix(owner), {}});
}

} // namespace

result<owner_id> parse_user_name(std::string_view text) {
  auto name = ascii_lower(text);
  const auto alphanumeric = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  const auto allowed = [&](char c) { return alphanumeric(c) || c == '.' || c == '_' || c == '-' || c == '@'; };
  if (name.empty() || name.size() > max_user_name || !alphanumeric(name[0]) || !std::ranges::all_of(name, allowed))
    return fail(errc::invalid_argument,
                "A user name must have 1 to 64 letters, digits or the characters . _ - @, and begin with a letter or "
                "digit.",
                name.substr(0, 100));
  if (name == "local" || name == "me")
    return fail(errc::invalid_argument, "This user name is reserved. Choose another.", name);
  return owner_id{std::move(name)};
}

result<stored<user>> find_user(const records::reader& state, const owner_id& name) {
  WEIR_TRY(auto found, state.find<user>(name));
  if (!found || found->value.deleted)
    return fail(errc::not_found, "There is no such user.", name.value);
  return *std::move(found);
}

result<stored<user>> find_account(const caller& who, const records::reader& state, const std::string& name) {
  const auto owner = name == "me" ? who.owner : owner_id{ascii_lower(name)};
  auto found = who.sees(owner) ? find_user(state, owner) : no_such("user", owner.value);
  if (!found && found.error().code == errc::not_found && name == "me")
    return fail(errc::not_found, "The caller has no account. Name a user, or create one with `weir user create`.",
                owner.value);
  return found;
}

status check_enabled(const records::reader& state, const owner_id& owner) {
  WEIR_TRY(const auto found, state.find<user>(owner));
  if (!found || !found->value.disabled)
    return {};
  return fail(errc::unauthenticated,
              found->value.deleting || found->value.deleted ? "This account was deleted."
                                                            : "This account is disabled. Ask an admin to enable it.",
              owner.value);
}

status add_user(const records::reader& state, const user& made, transaction_builder& t) {
  WEIR_TRY(const auto taken, state.find<user>(made.name));
  if (taken)
    return fail(errc::already_exists,
                taken->value.deleted ? "The name of a deleted user cannot be used again. Choose another."
                                     : "A user of this name exists. Choose another name.",
                made.name.value);
  t.create(made).say(event_kind::user_created, made.name.value, made.name, {records::fact("admin", made.admin)});
  return {};
}

status change_user(const records::reader& state, const stored<user>& before, const user& after,
                   const std::string& current_token, transaction_builder& t) {
  const auto& old = before.value;
  if (old.deleting)
    return fail(errc::precondition, "The user is being deleted.", old.name.value);
  if (records::encode(old) == records::encode(after))
    return {};
  t.update(before, after).say(event_kind::user_changed, old.name.value, old.name);
  WEIR_TRY(const auto keys, keys_of(state, old.name));
  const bool new_password = old.password_hash != after.password_hash;
  for (const auto& key : keys)
    if ((key.token.admin && !after.admin) || (new_password && key.listing.session && key.token.hash != current_token))
      revoke_key(key, t);
  return old.quota == after.quota ? status{} : erase_all_of<quota_share>(state, old.name, t);
}

status begin_deletion(const records::reader& state, const stored<user>& before, transaction_builder& t) {
  if (before.value.deleting)
    return {};
  const auto& name = before.value.name;
  t.update(before, user{.name = name, .created = before.value.created, .disabled = true, .deleting = true});
  t.say(event_kind::user_changed, name.value, name);
  WEIR_CHECK(state.each<access_token>([&](const stored<access_token>& token) {
    if (token.value.owner == name)
      t.erase(token.value).say(event_kind::token_revoked, token.value.name, name);
  }));
  WEIR_CHECK(erase_all_of<user_key>(state, name, t));
  return erase_all_of<quota_share>(state, name, t);
}

result<std::vector<api_key>> keys_of(const records::reader& state, const owner_id& owner) {
  std::vector<user_key> listed;
  WEIR_CHECK(state.each<user_key>([&](stored<user_key> key) { listed.push_back(std::move(key.value)); },
                                  {records::encode_prefix(owner), {}}));
  std::vector<api_key> keys;
  for (auto& listing : listed) {
    WEIR_TRY(auto token, state.find<access_token>(listing.hash));
    if (token)
      keys.push_back({std::move(listing), std::move(token->value)});
  }
  std::ranges::stable_sort(keys, {}, [](const api_key& key) { return key.token.created; });
  return keys;
}

status add_key(const records::reader& state, const api_key& made, transaction_builder& t) {
  const auto& owner = made.token.owner;
  WEIR_TRY(const auto keys, keys_of(state, owner));
  WEIR_CHECK(erase_stale_listings(state, keys, owner, t));
  std::size_t sessions = made.listing.session ? 1 : 0, others = 1 - sessions;
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
    if (!key->listing.session)
      ++others;
    else if (key->token.expires < made.token.created || ++sessions > max_sessions)
      revoke_key(*key, t);
  }
  if (!made.listing.session && others > max_api_keys)
    return fail(errc::too_large, "The user has too many API keys. Revoke one first.", std::to_string(others),
                std::to_string(max_api_keys));
  t.create(made.token).create(made.listing);
  t.say(event_kind::token_created, made.token.name, owner, {records::fact("admin", made.token.admin)});
  return {};
}

void revoke_key(const api_key& key, transaction_builder& t) {
  t.erase(key.token).erase(key.listing).say(event_kind::token_revoked, key.token.name, key.token.owner);
}

} // namespace weir::accounts
