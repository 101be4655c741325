#pragma once
// The cookies of browsers that have signed in. A cookie is a secret of its own, so that signing out ends it and leaves
// the token. Its record has the token encrypted under the cookie, because an auth server must be shown the token.
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::credentials {

inline constexpr std::int64_t sign_in_seconds = 30LL * 24 * 3600;

std::string make_cookie(const owner_id& owner);
/// Stores the cookie for the token. It also removes the owner's expired cookies, and the oldest beyond the limit.
status add_sign_in(const records::reader& state, const std::string& cookie, const std::string& token, unix_ms now,
                   records::transaction_builder& t);
/// Adds nothing if `cookie` is unknown.
status end_sign_in(const records::reader& state, const std::string& cookie, records::transaction_builder& t);
status end_sign_ins_of(const records::reader& state, const owner_id& owner, records::transaction_builder& t);

/// The token that a request's secret stands for: that of a cookie, and otherwise the secret itself.
/// errc::unauthenticated for a cookie that has ended.
result<std::string> token_behind(const records::reader& state, const std::string& secret, unix_ms now);
/// Whether the secret is a cookie that has ended, or that these records do not know yet.
bool is_signed_out(const records::reader& state, const std::string& secret, unix_ms now);

} // namespace weir::credentials
