#pragma once
// The rules that hold for every kind of credential: whether it is still valid, and what it may create.
//
// `caller::token_hash` names the credential. It is the hash of a token of this node, or one of the ids below. The kind
// is part of that text so that it reaches the leader with a forwarded call.
#include "actors/model/credentials/tokens.hpp"
#include "messages/types/collections.hpp"
#include "storage/records/transaction_builder.hpp"

#include <optional>

namespace weir {

std::string s3_key_credential(const std::string& access_key);
std::string share_link_credential(const std::string& hash);
/// A token of the auth server.
std::string remote_credential(const std::string& hash, bool is_session);
bool has_remote_credential(const caller& who);

/// The caller that an S3 key stands for. It has the admin scope, which weakening an object lock requires, only if the
/// key was created with that right.
caller caller_of_s3_key(const s3_key& key);
/// The name of the only collection that the caller's credential reaches, or its id for a grant; empty if it has no such
/// limit.
result<std::string> bucket_limit_of(const caller& who, const records::reader& state);
/// Whether the caller has an S3 key with `allow_locks`.
result<bool> is_allowed_locks(const caller& who, const records::reader& state);

/// errc::unauthenticated if the caller's credential was revoked or has expired, or its account is disabled, or the
/// user who gave it the operator's rights. The revocation of a remote token is not noticed. Any thread may call it.
status check_credential(const caller& who, const records::reader& state, unix_ms now);
/// The same, and makes `t` conflict with a revocation that is committed first.
status require_credential(const caller& who, const records::reader& state, unix_ms now,
                          records::transaction_builder& t);

/// Whether the credential was made by a login, or is the token of a sign-in link.
result<bool> is_session(const caller& who, const records::reader& state);
/// The latest expiry of a credential that the caller creates; 0 is no limit.
result<unix_ms> latest_expiry(const caller& who, const records::reader& state);
/// When a credential that the caller creates expires; 0 is never. It cannot outlive the caller's own, unless that is a
/// session: a later `requested` time is errc::forbidden, and a later `fallback` is shortened.
result<unix_ms> expiry_of_new_credential(const caller& who, const records::reader& state,
                                         std::optional<unix_ms> requested, unix_ms fallback = {});
/// `now` plus the milliseconds, if there are any.
std::optional<unix_ms> time_after(unix_ms now, std::optional<std::int64_t> lifetime_ms);
/// errc::forbidden for a key that expires, because `action`, such as "set a password", would give access beyond that.
status check_lasting(const caller& who, const records::reader& state, std::string_view action);

/// Makes the S3 key or share link `id` of `owner` end with the caller's token. Sessions and remote tokens bind nothing.
status bind_to_creator(const caller& who, const records::reader& state, const owner_id& owner, const std::string& id,
                       records::transaction_builder& t);
/// Whether the credential was bound to a token that is now revoked.
result<bool> is_creator_revoked(const records::reader& state, const owner_id& owner, const std::string& id);
/// The hash of the token that the credential is bound to; empty if there is none.
result<std::string> creator_of(const records::reader& state, const owner_id& owner, const std::string& id);
/// Lets all that the token has created outlive it.
status unbind_from_token(const records::reader& state, const std::string& hash, records::transaction_builder& t);
/// For the transaction that removes the credential, or lets it outlive its creator.
void unbind_from_creator(const owner_id& owner, const std::string& id, records::transaction_builder& t);
/// For the transaction that disables the owner for good.
status unbind_all_of(const records::reader& state, const owner_id& owner, records::transaction_builder& t);

} // namespace weir
