#pragma once
// The rules of users and their API keys, as functions that add to a transaction.
#include "actors/support/committer.hpp"
#include "actors/support/service/access.hpp"
#include "messages/types/accounts.hpp"
#include "messages/types/records.hpp"

namespace weir::accounts {

inline constexpr std::size_t max_api_keys = 100;
/// A login beyond this number ends the user's oldest session.
inline constexpr std::size_t max_sessions = 50;

/// Returns the name in lower case, or errc::invalid_argument.
result<owner_id> parse_user_name(std::string_view text);

/// errc::not_found also for a deleted user.
result<stored<user>> find_user(const records::reader& state, const owner_id& name);
/// Finds the user that a request names, which may be `me`. Another user is errc::not_found unless `who` is an admin.
result<stored<user>> find_account(const caller& who, const records::reader& state, const std::string& name);
/// errc::unauthenticated when the owner is a user who is disabled or deleted. Owners without an account pass.
status check_enabled(const records::reader& state, const owner_id& owner);
/// errc::already_exists, also for the name of a deleted user.
status add_user(const records::reader& state, const user& made, transaction_builder& t);
/// Writes the change with its consequences: a former admin loses the admin keys, and a new password ends every session
/// except the one with the hash `current_token`.
status change_user(const records::reader& state, const stored<user>& before, const user& after,
                   const std::string& current_token, transaction_builder& t);
/// Marks the user for the `deletion_service`, and revokes every token of that owner.
status begin_deletion(const records::reader& state, const stored<user>& before, transaction_builder& t);

struct api_key {
  user_key listing;
  access_token token;

  /// Names the key without revealing it.
  std::string id() const { return token.hash.substr(0, 16); }
};

/// Oldest first, including expired ones.
result<std::vector<api_key>> keys_of(const records::reader& state, const owner_id& owner);
/// Also removes the user's expired sessions. errc::too_large beyond `max_api_keys`.
status add_key(const records::reader& state, const api_key& made, transaction_builder& t);
void revoke_key(const api_key& key, transaction_builder& t);

} // namespace weir::accounts
