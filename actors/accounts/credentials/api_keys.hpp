#pragma once
// The API keys of users. A key is an access token that its user manages, with a level that limits what it may do.
#include "actors/model/credentials/requests.hpp"

namespace weir::credentials {

/// Returns read, upload, append, user or admin.
const char* level_of(bool admin, std::uint32_t scopes);
/// An unknown level can only read.
std::uint32_t scopes_of_level(std::string_view level);
/// The error of a login, which does not tell whether the user exists.
error wrong_name_or_password();

/// A key that is not stored yet.
struct new_key : accounts::api_key {
  std::string text;

  /// An `expires` of 0 is never.
  static new_key make(const owner_id& owner, std::string_view level, const std::string& label, unix_ms now,
                      unix_ms expires);
  static new_key make_session(const accounts::user& of, unix_ms now);
  created_key view() const { return {key_view::of(*this), text, token.owner}; }
};

} // namespace weir::credentials
