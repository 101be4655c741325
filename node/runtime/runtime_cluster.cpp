// The steps of a start that make the node a member of a cluster, or keep it one.
#include "actors/cluster/consensus/copy_target.hpp"
#include "adapters/raft/raft_log.hpp"
#include "messages/support/log.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/runtime/cluster/founding.hpp"
#include "node/runtime/cluster/joining.hpp"
#include "node/runtime/cluster/member_repair.hpp"
#include "node/runtime/runtime_parts.hpp"
#include "node/runtime/startup/first_start.hpp"

namespace weir {

namespace {

/// The chain is asked before the invitation is used up.
result<std::string> ask_chain_identity(const network& net) {
  if (!net.exists())
    return std::string{};
  constexpr std::chrono::seconds timeout{20};
  WEIR_TRY(const auto info, net.info(timeout));
  WEIR_TRY(const auto genesis, net.genesis(timeout));
  return genesis.cids.empty() ? info.network : info.network + " " + genesis.cids.front().text();
}

} // namespace

status runtime::impl::join_if_invited() {
  WEIR_TRY(membership, cluster::read_member_file(folder.root()));
  const bool has_invitation = !options.cluster.join.empty() || !options.cluster.join_file.empty();
  if (membership || has_invitation || options.cluster.create)
    WEIR_CHECK(cluster::check_cluster_support());
  if (!membership && has_invitation) {
    if (options.devnet)
      return fail(errc::usage, "--devnet would give this member a chain of its own. Pass the cluster's with --chain.");
    WEIR_CHECK(cluster::check_folder_is_new(folder));
    // A start that is bound to fail must not use up the invitation.
    WEIR_CHECK(front::check_addresses(options, listener_memory{folder.root()}));
    WEIR_TRY(net, network::open(*system, options, folder.root()));
    WEIR_TRY(const auto identity, ask_chain_identity(*net));
    WEIR_TRY(membership, cluster::join_cluster(folder, options, identity, wallet_passphrase));
  }
  return {};
}

status runtime::impl::prepare_membership() {
  WEIR_CHECK(join_if_invited());
  options.cluster.join.clear();
  options.cluster.create |= membership.has_value();
  if (!membership)
    return {};
  if (options.swarm.empty())
    options.swarm = membership->swarm;
  if (options.swarm.empty())
    return fail(errc::usage, "A member of a cluster needs --swarm, as in --swarm /ip4/0.0.0.0/tcp/4001.");
  WEIR_TRY(joining, cluster::repair_records(folder, *membership));
  return {};
}

/// A member that asked for any port takes its previous one, because the others know only that.
status runtime::impl::start_ipfs() {
  if (membership && options.swarm == membership->swarm && !membership->bound_swarm.empty()) {
    auto previous = options;
    previous.swarm = membership->bound_swarm;
    if (auto started = api::ipfs_services::start(previous, folder.root(), records, blocks)) {
      ipfs = *std::move(started);
      return {};
    }
  }
  WEIR_TRY(ipfs, api::ipfs_services::start(options, folder.root(), records, blocks));
  return {};
}

status runtime::impl::start_cluster() {
  if (!membership) {
    WEIR_TRY(const auto members, records->snapshot()->list<cluster::member>(2));
    // One member without the file is an interrupted --cluster.
    if (members.size() > (options.cluster.create ? 1 : 0))
      return fail(errc::corrupt, "The records are those of a cluster, but the file cluster/member is missing. Restore "
                                 "it, or remove this member and join with a new folder. If no other member is left, "
                                 "run `weir cluster recover-majority`.");
    if (!options.cluster.create)
      return {};
    auto own = cluster::describe_member(options);
    own.id = ipfs->host->self().id().text();
    if (own.name.empty())
      own.name = cluster::default_member_name(folder);
    WEIR_TRY(const auto values, founding_policy(*records->snapshot(), options));
    WEIR_TRY(membership, cluster::create_cluster(folder, records, *keys, wallet_passphrase, std::move(own), values));
  }
  membership->swarm = options.swarm;
  WEIR_TRY(auto secret, cluster::open_cluster_secret(folder, wallet_passphrase, *membership, records, *keys));
  member = std::make_unique<cluster::cluster_runtime>(
      *system, options,
      cluster::cluster_runtime::parts{&folder, *membership, std::move(secret), joining, records, keys, ipfs.get(), hub,
                                      timer});
  WEIR_CHECK(member->start());
  store = member->store();
  return member->catch_up();
}

status runtime::impl::prepare_policy() {
  if (!member)
    return {};
  WEIR_TRY(auto rules, policy_rules_of(options));
  WEIR_TRY(rules.known_from, cluster::read_copy_target(folder.records()));
  rules.ensure_admin_token = [this] { return make_first_token(); };
  rules.claim_admin_token = [this] {
    return claim_admin_token(*system, store, *records, folder.root(), membership->self);
  };
  policy = std::make_shared<const cluster::policy_rules>(std::move(rules));
  return {};
}

} // namespace weir
