#pragma once
// The people who use the node. They follow the manual, and type no command that repairs anything.
#include "tests/sim/model/site.hpp"

namespace weir::sim {

class user {
public:
  user(site& where, dice choices) : site_{where}, dice_{choices} {}

  /// From `weir init` to the first backup.
  void set_up();
  /// Changes the folder, and stores or tidies an archive now and then.
  void spend_day(bool may_change_folder);
  void store_archive(const std::string& owner);
  /// Offloads an archive, lowers its copies or removes it. The node may refuse each of these.
  void tidy(const archive& chosen);
  /// Throws the machine away, and recovers on another from the seed words. Checks what comes back.
  void recover();

private:
  command_line settings() const;
  command_line choose_sources();
  void start_backup();
  void make_room_for_records();
  void offload_safe_archives();
  /// Every fourth offload of a safe archive is forced, beginning with the first.
  void offload(const archive& chosen, bool is_safe);
  void restore_backup();

  site& site_;
  dice dice_;
  std::map<std::string, std::string> tokens_; ///< by owner
  int archives_made_ = 0, offloads_made_ = 0;
  bool has_outgrown_disk_ = false;
};

} // namespace weir::sim
