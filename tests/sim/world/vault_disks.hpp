#pragma once
// The user's two disks with vaults. Each has a mount point of its own, and a drawer.
#include "tests/sim/system/threads.hpp"

#include <array>
#include <filesystem>
#include <map>
#include <string>

namespace weir::sim {

inline const std::array<std::string, 2> vault_names{"main", "spare"};

class vault_disks {
public:
  /// The disks are another file system for the machine.
  vault_disks(std::filesystem::path top, machine& owner);

  std::filesystem::path mount_point(const std::string& name) const { return top_ / name; }
  bool is_attached(const std::string& name) const { return places_.at(name) == mount_point(name); }

  void pull(const std::string& name) { move(name, top_ / ("drawer-" + name)); }
  void attach(const std::string& name) { move(name, mount_point(name)); }
  void attach_all();
  /// Each disk comes up at the mount point of the other.
  void swap();

  /// By the pieces' CIDs of version 1, wherever the disk is.
  std::map<std::string, std::filesystem::path> piece_files(const std::string& name) const;

private:
  void move(const std::string& name, const std::filesystem::path& to);

  std::filesystem::path top_;
  std::map<std::string, std::filesystem::path> places_;
};

} // namespace weir::sim
