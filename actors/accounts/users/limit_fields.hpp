#pragma once
// A user's limits in requests and responses.
#include "actors/support/schema/records.hpp"
#include "messages/types/accounts.hpp"

namespace weir::accounts {

struct limits_view {
  std::uint32_t max_copies = 0;
  std::uint64_t max_lock_s = 0;
  std::vector<std::string> lock_modes, storage_kinds;

  static limits_view of(const user_limits& limits);
  void describe(schema::builder& f);
};

/// A member without a value changes nothing.
struct limits_change {
  std::optional<std::uint32_t> max_copies;
  std::optional<std::uint64_t> max_lock_s;
  std::optional<std::vector<std::string>> lock_modes, storage_kinds;

  bool empty() const { return !max_copies && !max_lock_s && !lock_modes && !storage_kinds; }
  /// errc::invalid_argument for an unknown mode or kind.
  result<user_limits> applied_to(user_limits limits) const;
  void describe(schema::builder& f);
};

} // namespace weir::accounts
