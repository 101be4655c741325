#include "tests/sim/model/plan.hpp"

namespace weir::sim {

plan plan::of(std::uint64_t seed, int days, dice& choices) {
  constexpr std::chrono::sys_days first_start{std::chrono::year{2024} / 1 / 1};
  const auto row = seed % 12;
  plan made{.site = static_cast<site_kind>(row % 3), .has_small_disk = row % 2 == 1, .days = days};
  made.offloads_by_itself = made.has_small_disk && (made.has_backup() || choices.one_in(2));
  made.fault_interval = row / 3 == seed / 12 % 4 ? 0 : choices.pick({2, 4, 10});
  made.calendar = first_start.time_since_epoch() + choices.between(0, 365) * day;
  return made;
}

plan plan::with_vaults(std::uint64_t seed, int days, dice& choices) {
  auto made = of(seed, days, choices);
  made.site = site_kind::home;
  made.offloads_by_itself = made.has_small_disk;
  made.has_vaults = true;
  made.has_network = seed % 3 == 0;
  made.do_disks_take_turns = choices.one_in(2);
  return made;
}

std::string plan::text() const {
  return std::string{has_backup() ? "home"
                     : is_warm()  ? "warm archive"
                                  : "market archive"}
         + (!has_vaults   ? ""
            : has_network ? " with vaults"
                          : " with only vaults")
         + (do_disks_take_turns ? " that take turns" : "") + (has_small_disk ? ", small disk, " : ", large disk, ")
         + (fault_interval == 0 ? "no faults" : "a fault about every " + std::to_string(fault_interval) + " days");
}

} // namespace weir::sim
