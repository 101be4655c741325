#include "actors/vaults/expired_files.hpp"

#include "actors/model/gate/release_gate.hpp"

#include <algorithm>

namespace weir::vaults {

std::vector<expired_file> find_expired_files(const domain& env, const records::reader& state,
                                             std::span<const surveyed_file> files, std::span<const part_file> parts,
                                             bool is_pruning) {
  const release_gate gate{env, state};
  std::size_t replaced = 0;
  unix_ms written{}; // a part that a slow clock has dated is no older than those before it
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const unix_ms time{parts[i].time};
    written = time > env.world.wall() ? written : std::max(written, time);
    if (parts[i].is_base && gate.vault_file(std::max(written, time), is_pruning))
      replaced = i;
  }
  std::vector<expired_file> found;
  for (const auto& part : parts.first(replaced))
    found.push_back({part.path(), part.size});
  for (const auto& each : files)
    if (each.record.retired.value != 0 && gate.vault_file(each.record.retired, is_pruning))
      found.push_back({each.file.path(), each.record.size, each.record});
  return found;
}

} // namespace weir::vaults
