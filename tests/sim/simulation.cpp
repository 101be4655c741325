#include "tests/sim/simulation.hpp"

#include "tests/sim/model/deadlines.hpp"
#include "tests/sim/model/faults.hpp"
#include "tests/sim/model/status_rules.hpp"
#include "tests/sim/system/entropy.hpp"
#include "tests/sim/system/files.hpp"
#include "tests/sim/system/trace.hpp"
#include "tests/sim/world/node_process.hpp"
#include "tests/sim/world/pacer.hpp"

namespace weir::sim {

namespace {

/// No fault begins in the last days, so that every repair reaches its deadline. In a short run they are its last third.
constexpr int quiet_days = (deadline::repair + deadline::replacement_round) / day + 3;
constexpr int days_between_reviews = 9;
constexpr int archive_storing_days = 30;
constexpr duration day_start = 8 * hour;

class simulation {
public:
  simulation(const plan& chosen, std::uint64_t seed, const std::filesystem::path& folder, dice& choices)
      : site_{chosen, folder, seed, choices.split()}, dice_{choices.split()}, user_{site_, choices.split()},
        faults_{site_, user_, choices.split()}, rules_{site_, choices.split()} {
    pacer_.at_rest = [this] { site_.copies.audit(); };
    site_.copies.may_lapse = [this](const std::string& owner) { return may_lapse(owner); };
  }

  void run() {
    site_.network.start();
    user_.set_up();
    for (int number = 0; number < site_.setup.days; ++number)
      spend_day(number);
    faults_.heal_all();
    attach_disks();
    rules_.check_contents();
    rules_.check_everything_is_readable();
    site_.node.stop_node();
  }

private:
  void spend_day(int number) {
    const auto& setup = site_.setup;
    sleep_exactly(day - now() % day + day_start + dice_.between(0, 8) * hour);
    const bool is_quiet = number >= setup.days - std::min(quiet_days, setup.days / 3);
    is_quiet ? faults_.heal_all() : faults_.heal_due();
    const bool may_change_folder = rules_.check_daily();
    if (number % days_between_reviews == days_between_reviews - 1) {
      attach_disks();
      rules_.check_contents();
    }
    if (setup.do_disks_take_turns && !site_.troubles.has_vault_fault) {
      const auto turn = static_cast<std::size_t>(number / 7 % 2);
      site_.disks.pull(vault_names.at(1 - turn));
      site_.disks.attach(vault_names.at(turn));
    }
    user_.spend_day(may_change_folder);
    if (!setup.is_warm())
      follow_archive_calendar(number);
    if (!is_quiet && setup.fault_interval != 0 && dice_.one_in(static_cast<std::uint64_t>(setup.fault_interval)))
      faults_.strike();
  }

  void attach_disks() {
    if (!site_.setup.has_vaults || site_.troubles.has_vault_fault)
      return;
    site_.disks.attach_all();
    sleep_exactly(std::chrono::minutes{1});
  }

  /// The users store their archives, and the machine is then off until a few weeks before the first deal ends.
  void follow_archive_calendar(int number) {
    constexpr int days_of_ann = 18, last_storing_day = 24;
    if (number % 2 == 0 && number <= last_storing_day)
      user_.store_archive(number <= days_of_ann ? "ann" : "bob");
    if (number != archive_storing_days || site_.network.first_deal_end() == never)
      return;
    faults_.heal_all();
    if (site_.setup.fault_interval != 0 && dice_.one_in(2))
      faults_.end_budget("ann", never);
    faults_.switch_off(site_.network.first_deal_end() - now() - deadline::renewal - dice_.between(1, 15) * day);
  }

  /// Upkeep needs a part of the time before a copy's end. Without funds, only room for the data can save it.
  bool may_lapse(const std::string& owner) const {
    const auto& troubles = site_.troubles;
    return troubles.unblocked_time(now() - deadline::renewal) < deadline::renewal / 2
           || (site_.setup.has_small_disk && troubles.unpaid_owners.contains(owner));
  }

  site site_;
  pacer pacer_{site_.network};
  dice dice_;
  user user_;
  faults faults_;
  status_rules rules_;
};

} // namespace

std::string simulate(std::uint64_t seed, int days, bool has_vaults, const std::filesystem::path& folder) {
  dice choices{seed};
  const auto chosen = has_vaults ? plan::with_vaults(seed, days, choices) : plan::of(seed, days, choices);
  begin_scheduling(choices.split(), chosen.calendar);
  seed_entropy(choices.split());
  simulate_file_times();
  trace_the_log();
  trace(trace_level::story, chosen.text());
  // It is never destroyed, because the devnet and the pacer are still running when the process ends.
  (new simulation{chosen, seed, folder, choices})->run();
  return chosen.text();
}

} // namespace weir::sim
