// The faults of a home with vaults.
#include "tests/sim/model/deadlines.hpp"
#include "tests/sim/model/faults.hpp"
#include "tests/sim/system/files.hpp"

#include <fstream>

namespace weir::sim {

void faults::strike_vaults() {
  auto& disks = site_.disks;
  auto& hardware = site_.node.hardware;
  const auto attach = [&disks] { disks.attach_all(); };
  const auto end_hang = [&hardware] {
    hardware.do_vaults_hang = false;
    wake(&hardware);
  };
  const std::function<void()> choices[] = {
      [&] {
        if (begin_at_vaults("the disks are away", some_days(20), attach))
          for (const auto& name : vault_names)
            disks.pull(name);
      },
      [&] {
        if (begin_at_vaults("the disks are swapped", some_days(10), attach))
          disks.swap();
      },
      [&] {
        if (begin_at_vaults("the vaults are full", some_days(20), [&hardware] { hardware.vault_size = 0; }))
          hardware.vault_size = used_bytes(hardware.vault_folder) + dice_.below(mib);
      },
      [&] { hardware.do_vaults_hang |= begin_at_vaults("the vaults hang", some_days(10), end_hang); },
      [this] { damage_vault_files(); },
      [this] { damage_vault_files(); },
      [this] { fill_disk(); },
      [this] { set_wrong_clock(); },
      [this] { kill(); },
      [this] { lose_node(); },
      [this] { switch_off(some_days(25)); }};
  dice_.pick(choices)();
}

/// Without a network, the node can make no copy meanwhile.
bool faults::begin_at_vaults(const std::string& name, duration length, std::function<void()> heal) {
  auto& is_open = site_.troubles.has_vault_fault;
  return !std::exchange(is_open, true)
         && begin(name, length, !site_.setup.has_network, [&is_open, heal = std::move(heal)] {
              heal();
              is_open = false;
            });
}

/// Every vault's file of a piece that the node has too, or else one of two. The user then offloads what she can, and
/// checks the vaults some days later.
void faults::damage_vault_files() {
  auto& copies = site_.copies;
  const auto pieces = copies.pieces_of(choose_content());
  const auto check = [this] {
    site_.disks.attach_all();
    site_.node.run({"vault", "check"});
  };
  if (pieces.empty() || !begin_at_vaults("files in the vaults are damaged", some_days(6), check))
    return;
  const auto piece = dice_.pick(pieces);
  if (site_.setup.has_network) { // the true copies do not follow its vaults
    if (const auto file = site_.disks.piece_files(dice_.pick(vault_names))[piece]; !file.empty())
      std::fstream{file, std::ios::binary | std::ios::in | std::ios::out} << std::string(100, 'x');
    return;
  }
  auto holders = copies.holders_of(piece);
  if (std::erase(holders, local_disk) == 0 && !holders.empty())
    holders.erase(holders.begin() + dice_.between(0, std::ssize(holders) - 1));
  for (const auto& holder : holders)
    copies.destroy(piece, holder);
  sleep_exactly(deadline::confirmation + hour);
  site_.node.run({"offload", backup_name});
}

} // namespace weir::sim
