#pragma once
// What a seed decides before its run begins.
#include "tests/sim/system/threads.hpp"

namespace weir::sim {

inline constexpr duration hour = std::chrono::hours{1}, day = std::chrono::days{1};
inline constexpr std::uint64_t kib = 1 << 10, mib = 1 << 20;

enum class site_kind : std::uint8_t {
  home,           ///< a nightly backup and a few archives, in warm storage
  warm_archive,   ///< archives in warm storage that are often offloaded, thinned and deleted
  market_archive, ///< the archives of two users, in market deals that have to be renewed
};

struct plan {
  site_kind site = site_kind::home;
  bool has_small_disk = false;
  bool offloads_by_itself = false; ///< with `keep-free`; otherwise only the user offloads
  int days = 0;                    ///< not counting the year for which an archive's machine is off
  int fault_interval = 0;          ///< the mean number of days between two faults; 0: there are none
  bool has_vaults = false, has_network = true;
  bool do_disks_take_turns = false; ///< one of the two is in a drawer, for a week at a time
  duration calendar{0};             ///< the time since 1970 at which the run begins, at midnight

  /// Twelve consecutive seeds cross the sites with both disks, with and without faults.
  static plan of(std::uint64_t seed, int days, dice& choices);
  /// A home with two vaults. Every third seed has a network too.
  static plan with_vaults(std::uint64_t seed, int days, dice& choices);
  bool is_warm() const { return site != site_kind::market_archive; }
  bool has_backup() const { return site == site_kind::home; }
  std::string text() const;
};

} // namespace weir::sim
