#pragma once
// Finds the credentials of each kind. The lists read a whole table, so keep them off a loop thread.
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/tables.hpp"
#include "messages/types/collections.hpp"

namespace weir::credentials {

/// All tokens but those of FFS instances.
result<std::vector<access_token>> node_tokens(const records::reader& state);
/// Both include credentials that have ended. An admin gets those of all owners.
result<std::vector<s3_key>> s3_keys_of(const records::reader& state, const caller& who);
result<std::vector<share_link>> share_links_of(const records::reader& state, const caller& who);

/// Whether the token that created the credential was revoked, or a share link has expired or lost its file. Such a
/// credential is not listed, and is removed when its owner creates the next one.
result<bool> has_ended(const records::reader& state, const s3_key& key, unix_ms now);
result<bool> has_ended(const records::reader& state, const share_link& link, unix_ms now);

/// errc::not_found for a link that is unknown or has ended, and when its owner is disabled.
result<share_link> find_share(const records::reader& state, const std::string& token, unix_ms now);
/// The caller that a download through the link runs as. It has no scope.
caller visitor_of(const share_link& link);

} // namespace weir::credentials
