#pragma once
// What goes wrong in a run. Each fault first has the copies audited, so that no loss that it causes is blamed on the
// node.
#include "tests/sim/model/user.hpp"

namespace weir::sim {

class faults {
public:
  faults(site& where, user& person, dice choices) : site_{where}, user_{person}, dice_{choices} {}

  /// Chooses a fault, and begins it. It may take hours or weeks.
  void strike();
  /// Ends the faults whose time is over.
  void heal_due();
  /// Ends all but those that never heal.
  void heal_all();

  void switch_off(duration length);
  /// The owner's data gets no further copies, and none is renewed.
  void end_budget(const std::string& owner, duration length);

private:
  struct open_fault {
    duration ends{0};
    std::string name;
    bool blocks = false;
    std::function<void()> heal;
  };

  /// False if a fault of that name is open already.
  bool begin(const std::string& name, duration length, bool blocks, std::function<void()> heal);
  void heal_until(duration time);
  duration some_days(std::int64_t most);
  /// An archive's content, or else one of the backup; empty if nothing is packed.
  std::string choose_content();
  /// A holder of the content, unless too many providers are in trouble already.
  std::string choose_provider(const std::string& content);
  void set_provider_for(const std::string& provider, const std::vector<std::string>& switches, duration length,
                        std::function<void()> after);

  void stop_serving(const std::string& content);
  void refuse_work(const std::string& content);
  void leave(const std::string& content);
  void destroy_copies(const std::string& content);
  void lose_copy_before_release();
  // vault_faults.cpp
  void strike_vaults();
  bool begin_at_vaults(const std::string& name, duration length, std::function<void()> heal);
  void damage_vault_files();

  void disturb_endpoint();
  void end_money();
  void fill_disk();
  void set_wrong_clock();
  void kill();
  void lose_node();

  site& site_;
  user& user_;
  dice dice_;
  std::vector<open_fault> open_;
  std::set<std::string> troubled_providers_;
  bool has_lasting_provider_fault_ = false;
};

} // namespace weir::sim
