#include "actors/model/credentials/credentials.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/makers.hpp"

namespace weir {

namespace {

constexpr std::string_view s3_key_prefix = "s3:", share_link_prefix = "share:", remote_prefix = "remote:",
                           remote_session_prefix = "remote:session:", binding_prefix = "bound/";

/// A binding is a `user_key` under a name that no user can have. Its hash is the id of the bound credential, and its
/// label the hash of the token. Members of a cluster that run an older release refuse a new table, but ignore this.
owner_id binding_owner(const owner_id& owner) {
  return owner_id{std::string{binding_prefix} + owner.value};
}

error credential_revoked() {
  return fail(errc::unauthenticated, "The token, key or link of this request was revoked.");
}

/// Revocation deletes the record. `t` may be null.
template <class Record>
result<Record> require_record(const records::reader& state, const typename records::table_of<Record>::key_type& key,
                              transaction_builder* t) {
  WEIR_TRY(auto found, state.find<Record>(key));
  if (!found)
    return credential_revoked();
  if constexpr (std::is_same_v<Record, access_token>)
    if (found->value.revoked)
      return credential_revoked();
  if (t != nullptr)
    t->must_be_unchanged(*found);
  return std::move(found->value);
}

/// The token that the credential is bound to; an empty one if there is none.
result<access_token> require_creator(const records::reader& state, const owner_id& owner, const std::string& id,
                                     transaction_builder* t) {
  WEIR_TRY(const auto hash, creator_of(state, owner, id));
  return hash.empty() ? access_token{} : require_record<access_token>(state, hash, t);
}

/// Checks an S3 key or a share link. One for the operator's data is refused while its maker is disabled.
template <class Record>
status require_bound(const caller& who, const records::reader& state,
                     const typename records::table_of<Record>::key_type& key, transaction_builder* t) {
  constexpr std::string_view user_prefix = "user:";
  WEIR_TRY(const auto record, require_record<Record>(state, key, t));
  WEIR_TRY(const auto creator, require_creator(state, who.owner, who.token_hash, t));
  if (who.owner != operator_owner)
    return {};
  if (record.maker.starts_with(user_prefix))
    WEIR_CHECK(credentials::check_maker_enabled(state, record.maker.substr(user_prefix.size())));
  WEIR_CHECK(credentials::check_maker_enabled(state, creator.owner.value));
  return credentials::check_makers_enabled(state, creator);
}

status verify_credential(const caller& who, const records::reader& state, unix_ms now, transaction_builder* t) {
  const auto& id = who.token_hash;
  if (id.empty())
    return {};
  if (who.expires.value != 0 && who.expires < now)
    return fail(errc::unauthenticated, "The token, key or link of this request has expired.");
  if (const auto use = credentials::grant_use_of(who)) {
    WEIR_CHECK(verify_credential({use->user, false, {}, who.scopes, use->own_credential, {}}, state, now, t));
    WEIR_TRY(const auto grant, state.find<collection_grant>({use->collection, use->user}));
    if (!grant || (is_append_only(who) && !grant->value.can_write))
      return fail(errc::unauthenticated, "The grant of this request was revoked.");
    if (t != nullptr)
      t->must_be_unchanged(*grant);
  } else if (id.starts_with(s3_key_prefix)) {
    WEIR_CHECK(require_bound<s3_key>(who, state, id.substr(s3_key_prefix.size()), t));
  } else if (id.starts_with(share_link_prefix)) {
    WEIR_CHECK(require_bound<share_link>(who, state, {who.owner, id.substr(share_link_prefix.size())}, t));
  } else if (!has_remote_credential(who)) {
    WEIR_TRY(const auto token, require_record<access_token>(state, id, t));
    WEIR_CHECK(credentials::check_makers_enabled(state, token));
  }
  WEIR_TRY(const auto account, state.find<accounts::user>(who.owner));
  if (account && t != nullptr)
    t->must_be_unchanged(*account);
  return account && account->value.disabled ? accounts::check_enabled(state, who.owner) : status{};
}

} // namespace

caller caller_of_s3_key(const s3_key& key) {
  const std::uint32_t writing = key.bypass_governance ? ffs::scope::all : ffs::scope::all & ~ffs::scope::admin;
  const std::uint32_t scopes = key.read_only ? ffs::scope::read : key.append_only ? append_scopes : writing;
  return {key.owner, false, {}, scopes, s3_key_credential(key.access_key), key.expires};
}

result<std::string> bucket_limit_of(const caller& who, const records::reader& state) {
  if (auto use = credentials::grant_use_of(who))
    return std::move(use->collection.value);
  if (!who.token_hash.starts_with(s3_key_prefix))
    return std::string{};
  WEIR_TRY(auto key, state.find<s3_key>(who.token_hash.substr(s3_key_prefix.size())));
  if (!key)
    return fail(errc::unauthenticated, "The access key of this request was revoked.");
  return std::move(key->value.bucket);
}

result<bool> is_allowed_locks(const caller& who, const records::reader& state) {
  if (!who.token_hash.starts_with(s3_key_prefix))
    return false;
  WEIR_TRY(const auto key, state.find<s3_key>(who.token_hash.substr(s3_key_prefix.size())));
  return key && key->value.allow_locks;
}

std::string s3_key_credential(const std::string& access_key) {
  return std::string{s3_key_prefix} + access_key;
}

std::string share_link_credential(const std::string& hash) {
  return std::string{share_link_prefix} + hash;
}

std::string remote_credential(const std::string& hash, bool is_session) {
  return std::string{is_session ? remote_session_prefix : remote_prefix} + hash;
}

bool has_remote_credential(const caller& who) {
  return who.token_hash.starts_with(remote_prefix);
}

status check_credential(const caller& who, const records::reader& state, unix_ms now) {
  return verify_credential(who, state, now, nullptr);
}

status require_credential(const caller& who, const records::reader& state, unix_ms now, transaction_builder& t) {
  return verify_credential(who, state, now, &t);
}

result<bool> is_session(const caller& who, const records::reader& state) {
  WEIR_TRY(const auto listed, state.find<accounts::user_key>({who.owner, who.token_hash}));
  return listed ? listed->value.session : who.token_hash.starts_with(remote_session_prefix);
}

result<unix_ms> latest_expiry(const caller& who, const records::reader& state) {
  WEIR_TRY(const bool session, is_session(who, state));
  return session ? unix_ms{} : who.expires;
}

result<unix_ms> expiry_of_new_credential(const caller& who, const records::reader& state,
                                         std::optional<unix_ms> requested, unix_ms fallback) {
  WEIR_TRY(const auto latest, latest_expiry(who, state));
  const auto wanted = requested.value_or(fallback);
  if (latest.value == 0 || (wanted.value != 0 && wanted <= latest))
    return wanted;
  if (!requested)
    return latest;
  return fail(errc::forbidden, "A key cannot create a credential that expires later than itself. Shorten or omit "
                               "`expires`, or use a login or a key that lasts longer.");
}

std::optional<unix_ms> time_after(unix_ms now, std::optional<std::int64_t> lifetime_ms) {
  return lifetime_ms ? std::optional{unix_ms{now.value + *lifetime_ms}} : std::nullopt;
}

status check_lasting(const caller& who, const records::reader& state, std::string_view action) {
  WEIR_TRY(const auto latest, latest_expiry(who, state));
  if (latest.value == 0)
    return {};
  return fail(errc::forbidden,
              "A key that expires cannot " + std::string{action} + ". Use a login or a key that does not expire.");
}

status bind_to_creator(const caller& who, const records::reader& state, const owner_id& owner, const std::string& id,
                       transaction_builder& t) {
  WEIR_TRY(const bool session, is_session(who, state));
  if (!session && !who.token_hash.empty() && !has_remote_credential(who))
    t.put(accounts::user_key{binding_owner(owner), id, who.token_hash});
  return {};
}

result<bool> is_creator_revoked(const records::reader& state, const owner_id& owner, const std::string& id) {
  const auto valid = require_creator(state, owner, id, nullptr);
  if (!valid && valid.error().code != errc::unauthenticated)
    return valid.error();
  return !valid;
}

result<std::string> creator_of(const records::reader& state, const owner_id& owner, const std::string& id) {
  WEIR_TRY(const auto binding, state.find<accounts::user_key>({binding_owner(owner), id}));
  return binding ? binding->value.label : std::string{};
}

void unbind_from_creator(const owner_id& owner, const std::string& id, transaction_builder& t) {
  t.erase(accounts::user_key{binding_owner(owner), id, {}});
}

status unbind_from_token(const records::reader& state, const std::string& hash, transaction_builder& t) {
  return state.each<accounts::user_key>([&](const stored<accounts::user_key>& row) {
    if (row.value.owner.value.starts_with(binding_prefix) && row.value.label == hash)
      t.erase(row.value);
  });
}

status unbind_all_of(const records::reader& state, const owner_id& owner, transaction_builder& t) {
  return state.each<accounts::user_key>([&t](const stored<accounts::user_key>& binding) { t.erase(binding.value); },
                                        {records::encode_prefix(binding_owner(owner)), {}});
}

} // namespace weir
