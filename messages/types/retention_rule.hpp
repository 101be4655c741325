#pragma once
// Which old versions of its files a collection keeps.
#include <cstdint>
#include <optional>

namespace weir {

/// Which old versions stay. A version stays while any member selects it, and the empty rule keeps all of them.
struct retention_rule {
  static constexpr std::uint32_t max_count = 10'000;
  static constexpr std::int64_t max_within_s = 100LL * 365 * 86'400;

  std::uint32_t last = 0; ///< the newest versions of each path, including the current one
  /// The versions that were current at the end of each of so many past hours, days and so on, in UTC.
  std::uint32_t hourly = 0, daily = 0, weekly = 0, monthly = 0, yearly = 0;
  std::uint64_t within_s = 0; ///< every version, for so many seconds after it was replaced

  bool keeps_all() const { return *this == retention_rule{}; }
  friend bool operator==(const retention_rule&, const retention_rule&) = default;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("last", s.last);
    v("hourly", s.hourly);
    v("daily", s.daily);
    v("weekly", s.weekly);
    v("monthly", s.monthly);
    v("yearly", s.yearly);
    v("withinS", s.within_s);
  }
};

/// The default for new collections that the node was started with. Without a value, the stored default stays.
struct version_options {
  std::optional<bool> on{}; ///< a rule implies true
  retention_rule keep{};
};

} // namespace weir
