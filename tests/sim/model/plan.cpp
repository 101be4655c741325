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

std::string plan::text() const {
  return std::string{has_backup() ? "home"
                     : is_warm()  ? "warm archive"
                                  : "market archive"}
         + (has_small_disk ? ", small disk, " : ", large disk, ")
         + (fault_interval == 0 ? "no faults" : "a fault in " + std::to_string(fault_interval) + " days");
}

} // namespace weir::sim
