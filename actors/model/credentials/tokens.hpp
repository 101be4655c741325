#pragma once
// A token is "weir_" and 32 random bytes in base64url. Only its SHA-256 is stored.
#include "actors/support/service/access.hpp"
#include "messages/types/ffs_views.hpp"
#include "storage/records/store.hpp"

namespace weir {

std::string make_token();
/// The key of the tokens table: SHA-256 in hexadecimal.
std::string token_hash(std::string_view token);
/// errc::unauthenticated for a token that is unknown, revoked or expired.
result<caller> caller_of(std::string_view token, const records::reader& records, unix_ms now);
result<caller> caller_of_hash(const std::string& hash, const records::reader& records, unix_ms now);
/// Whether that refusal is because the token has expired, and not because it is unknown or was revoked.
bool is_token_expired(const std::string& hash, const records::reader& records, unix_ms now);
/// Generates a token of an instance. The record is not stored yet.
ffs::made_token new_instance_token(const instance_id& of, const ffs::token_wish& wanted, unix_ms now);
/// Resolves the instance that a call names; "me" is that of the token. Another tenant's instance is errc::not_found.
/// The instance of the caller's own token is not looked up, because its tokens are revoked when it is deleted.
result<instance_id> authorize_instance(const caller& who, const std::string& name, const records::record_store& store);

} // namespace weir
