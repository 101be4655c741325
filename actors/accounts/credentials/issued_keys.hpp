#pragma once
// What an admin has issued for other owners: tokens, API keys, passwords, S3 keys, share links, grants and invitations.
// She has seen their secrets, so they end with her rights. What their owners have made with them stays. The credentials
// with the operator's rights are in operator_credentials.hpp. Each function reads whole tables.
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/model/credentials/requests.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::credentials {

/// Those that still work.
result<std::vector<issued_key>> keys_issued_by(const records::reader& state, const withdrawal& of, unix_ms now);
/// Ends and returns them. If the user is only disabled, it changes nothing and returns those that are refused
/// meanwhile: invitations, and keys and links for the operator's data.
result<std::vector<issued_key>> end_issued_keys(const records::reader& state, const withdrawal& of, unix_ms now,
                                                records::transaction_builder& t);
/// Makes the operator their maker, so that they outlive the user's rights. Each keeps its expiry.
status keep_issued_keys(const records::reader& state, const withdrawal& of, unix_ms now,
                        records::transaction_builder& t);

} // namespace weir::credentials
