#include "node/cli/program/commands.hpp"

#include "node/cli/backup/backup.hpp"
#include "node/cli/cluster/cluster.hpp"
#include "node/cli/cluster/pin_commands.hpp"
#include "node/cli/collections/collections.hpp"
#include "node/cli/collections/find_command.hpp"
#include "node/cli/collections/snapshot_commands.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/filecoin/data_reduction.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/health/node_status.hpp"
#include "node/cli/ipfs/ipfs.hpp"
#include "node/cli/ipfs/kubo/import_kubo.hpp"
#include "node/cli/ipfs/routing.hpp"
#include "node/cli/jobs/queue.hpp"
#include "node/cli/recovery/recover.hpp"
#include "node/cli/recovery/vault_commands.hpp"
#include "node/cli/setup/init.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "node/cli/support/collection_owner.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/shared.hpp"

#include <algorithm>
#include <array>

namespace weir::cli {

// clang-format off
constexpr std::array command_groups{
    init_commands,
    process_commands,
    add_commands,
    backup_commands,
    list_commands,
    find_commands,
    status_commands,
    verify_commands,
    snapshot_commands,
    usage_commands,
    local_copy_commands,
    content_commands,
    download_commands,
    dag_commands,
    bucket_commands,
    encryption_commands,
    data_reduction_commands,
    collection_commands,
    collection_version_commands,
    preparation_commands,
  mount_commands,
  replication_commands,
    place_commands,
    watch_commands,
    wallet_commands,
    warm_commands,
    local_pin_commands,
    token_commands,
    user_commands,
    queue_commands,
    ipfs_commands,
    routing_commands,
    membership_commands,
    cluster_pin_commands,
    proxy_commands,
    ffs_commands,
    devnet_commands,
    cid_commands,
    car_create_commands,
    car_commands,
    car_verify_commands,
    car_extract_commands,
    piece_commands,
    proof_commands,
    offline_commands,
    key_commands,
    store_commands,
    kubo_import_commands,
    catalog_commands,
    recovery_commands,
    vault_commands,
    demo_commands,
    doctor_commands,
    mute_commands,
    shell_commands,
    reference_commands,
    operation_commands,
};
// clang-format on

std::vector<command> commands_for(std::span<const std::string> words) {
  // `devnet` is the only command whose subcommands are in a later group.
  const bool is_devnet_subcommand = words.size() > 1 && words[0] == "devnet" && !words[1].starts_with('-');
  std::vector<command> out;
  bool found = false;
  for (auto group : command_groups) {
    for (auto& c : group()) {
      const auto name = split_views(c.name, ' ');
      found = found || std::ranges::mismatch(name, words).in1 == name.end();
      add_owner_option(c);
      out.push_back(std::move(c));
    }
    if (found && !is_devnet_subcommand)
      break;
  }
  return out;
}

std::span<const command> commands() {
  static const auto all = commands_for({});
  return all;
}

} // namespace weir::cli
