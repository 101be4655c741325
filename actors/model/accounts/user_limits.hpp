#pragma once
// The limits that the operator sets for a user. Like a quota they apply to the user's data, whichever key asks.
// A request beyond them is errc::forbidden, and a default is adjusted to them.
#include "messages/types/accounts.hpp"
#include "messages/types/entry_versions.hpp"
#include "storage/records/reader.hpp"

namespace weir::accounts {

/// No lock of any owner is longer: 100 years with their leap days.
inline constexpr std::uint64_t max_lock_s = 36'525ULL * 86'400;

/// Formats `user_limits::max_lock_s`, such as "30d".
std::string max_lock_text(std::uint64_t seconds);

/// An owner without an account has the default limits. The operator's locks may last `max_lock_s`.
result<user_limits> limits_of(const records::reader& state, const owner_id& owner);

/// Checks the copies and the kind of storage that a request names. 0 and `inherit` name none.
status check_placement(const user_limits& limits, std::uint32_t copies, storage_choice storage = {});
status check_placement(const records::reader& state, const owner_id& owner, std::uint32_t copies,
                       storage_choice storage = {});
/// Checks a retention that lasts `seconds` from now. errc::invalid_argument beyond `max_lock_s`.
status check_retention(const user_limits& limits, lock_mode mode, std::uint64_t seconds);
status check_legal_hold(const user_limits& limits);

} // namespace weir::accounts
