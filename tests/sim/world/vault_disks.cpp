#include "tests/sim/world/vault_disks.hpp"

#include "storage/pieces/piece_cid.hpp"
#include "tests/sim/system/trace.hpp"

namespace weir::sim {

namespace fs = std::filesystem;

vault_disks::vault_disks(fs::path top, machine& owner) : top_{std::move(top)} {
  fs::create_directories(top_);
  owner.vault_folder = top_;
  for (const auto& name : vault_names)
    places_[name] = mount_point(name);
}

void vault_disks::move(const std::string& name, const fs::path& to) {
  if (places_.at(name) == to)
    return;
  trace(trace_level::events, "the disk " + name + " goes to " + to.filename().string());
  fs::rename(std::exchange(places_.at(name), to), to);
}

void vault_disks::attach_all() {
  for (const auto& name : vault_names)
    if (!is_attached(name))
      pull(name);
  for (const auto& name : vault_names)
    attach(name);
}

void vault_disks::swap() {
  for (const auto& name : vault_names)
    pull(name);
  move(vault_names[0], mount_point(vault_names[1]));
  move(vault_names[1], mount_point(vault_names[0]));
}

std::map<std::string, fs::path> vault_disks::piece_files(const std::string& name) const {
  std::map<std::string, fs::path> found;
  std::error_code is_not_made_yet;
  for (const auto& entry : fs::directory_iterator{places_.at(name) / "pieces", is_not_made_yet})
    found[piece_cid_v1(parse_piece_cid_v2(*cid::parse(entry.path().filename().string()))->root).text()] = entry.path();
  return found;
}

} // namespace weir::sim
