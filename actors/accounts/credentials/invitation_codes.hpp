#pragma once
// An invitation is stored under the hash of its code. One of an earlier release is stored under the code itself.
#include "actors/model/accounts/users.hpp"

namespace weir::accounts {

inline constexpr std::size_t max_invitation_code = 100;
inline constexpr std::string_view invitation_id_prefix = "id-";

/// The key of the record, which has only the code's hash.
std::string key_of_code(std::string_view code);
/// Spaces around the code are ignored. The invitation may be used or expired.
result<std::optional<stored<invitation>>> invitation_with_code(const records::reader& state, std::string_view code);
/// What lists show in place of a code. It is enough to revoke the invitation, but not to register.
std::string invitation_id(std::string_view code);
/// The same for a stored invitation. One of an earlier release shows its code.
std::string listed_code(const invitation& record);

} // namespace weir::accounts
