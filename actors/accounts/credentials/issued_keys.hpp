#pragma once
// The S3 keys and share links that a user has issued for other owners. Each ends with the token that created it.
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/model/credentials/requests.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::credentials {

/// Those that still work. It reads whole tables, so keep it off a loop thread.
result<std::vector<issued_key>> keys_issued_by(const records::reader& state, const withdrawal& of, unix_ms now);
/// Those that end with the admin tokens that the user has or has made.
result<std::vector<issued_key>> keys_ended_by_demotion(const records::reader& state, const withdrawal& of, unix_ms now);
/// Lets all of them outlive the user's tokens. Each keeps its expiry.
status keep_issued_keys(const records::reader& state, const withdrawal& of, records::transaction_builder& t);

} // namespace weir::credentials
