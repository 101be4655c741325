#pragma once
// Share links. A token is the owner's name in hexadecimal, a dot and a random secret; only its SHA-256 is stored.
#include "actors/collections/tables.hpp"
#include "actors/credentials/tokens.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

/// errc::not_found for a link that is unknown, revoked or expired, and when its owner is disabled.
result<share_link> find_share(const records::reader& r, const std::string& token, unix_ms now);
/// The caller that a download through the link runs as. It has no scope.
caller visitor_of(const share_link& link);

} // namespace weir::api
