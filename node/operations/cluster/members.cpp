// The members of a cluster, its leader, its invitations and its policy.
#include "actors/cluster/members/member_service.hpp"
#include "actors/cluster/members/policy_service.hpp"
#include "actors/collections/due_removals.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api::member_ops {

struct member_view {
  cluster::peer_state state;
  bool is_self = false;
  std::string role;
  schema::map<std::string> tags, urls;
  std::vector<std::string> lacks{}, missing_sources{};

  static result<member_view> of(const context& c, const cluster::peer_state& state) {
    const auto& m = state.member;
    member_view view{state, m.id == c.node->cluster->self, m.api && m.core ? "both" : m.api ? "api" : "core", {}, {}};
    for (const auto& [name, value] : m.tags)
      view.tags.emplace_back(name, value);
    for (const auto& [name, value] : m.urls)
      view.urls.emplace_back(name, value);
    if (const auto can = cluster::abilities_of(*c.node->cluster, m.id))
      WEIR_CHECK(view.add_abilities(c, *can));
    return view;
  }

  status add_abilities(const context& c, const cluster::member_abilities& can) {
    if (!can.has_chain && c.node->has_network())
      lacks.emplace_back("chain");
    if (can.has_chain && !can.reads_contracts)
      lacks.emplace_back("contracts");
    if (!can.can_write)
      lacks.emplace_back("disk");
    if (std::ranges::all_of(can.sources, [](const auto& source) { return source.second; }))
      return {};
    WEIR_TRY(const auto sets, c.newest()->list<dataset>());
    for (const auto& set : sets)
      if (cluster::source_access_of(*c.node->cluster, state.member.id, set.value.id) == cluster::source_access::missing)
        missing_sources.push_back(set.value.name);
    return {};
  }

  void describe(schema::builder& f) {
    f.named("ClusterMember");
    f("id", state.member.id, "Its libp2p peer id.");
    f("name", state.member.name);
    f("leader", state.leader);
    f("alive", state.alive, "The member that answers has heard from it within the last two seconds.");
    f("voter", state.voter, "It counts towards the majority.");
    f("self", is_self, "It is the member that answers.");
    f("role", role, "api, core or both.");
    f("draining", state.member.draining, "Its data is moving to other members.");
    f("tags", tags);
    f("addresses", state.member.addresses, "Multiaddrs of its swarm.");
    f("urls", urls, "Of its listeners, named as in addresses.json.");
    f("version", state.member.software);
    f("joined", state.member.joined);
    f("lacks", lacks, "What it reports as unusable now: chain, contracts or disk.");
    f("missingSources", missing_sources, "The data sets whose source this core member does not see.");
  }
};

struct member_list {
  std::vector<member_view> items;
  std::string id, leader;
  bool payments_paused = false;
  revision at;
  void describe(schema::builder& f) {
    f("items", items);
    f("cluster", id, "The id of the cluster.");
    f("leader", leader, "Null while the member that answers knows of none.").nullable();
    f("paymentsPaused", payments_paused, "True from a recovery or an import until the operator resumes payments.");
    f("revision", at, "How far the member that answers has applied the log.");
  }
};

task<member_list> list(const context& c, const no_request& /*unused*/) {
  WEIR_CO_CHECK(cluster::require_membership(c.node->cluster.get()));
  WEIR_AWAIT(const auto set, c.ask(ask_time, c.node->cluster->consensus, cluster::get_peers{}));
  const auto r = c.newest();
  WEIR_CO_TRY(const auto identity, r->find<cluster::cluster_identity>(cluster::cluster_identity::key));
  WEIR_CO_TRY(const auto pause, r->find<cluster::payment_pause>(cluster::payment_pause::key));
  member_list all{{}, identity ? identity->value.id : "", {}, pause.has_value(), r->at()};
  for (const auto& peer : set.peers) {
    WEIR_CO_TRY(auto view, member_view::of(c, peer));
    all.items.push_back(std::move(view));
    if (peer.leader)
      all.leader = peer.member.id;
  }
  std::ranges::stable_sort(all.items, {}, [](const member_view& m) { return m.state.member.joined; });
  co_return all;
}

operations table() {
  return {
      define<list>("cluster.peers", "GET /cluster/peers", allow::admin, "List the members of the cluster."),
      define<cluster::invite_request>("cluster.invite", "POST /cluster/invitations", allow::admin,
                                      "Create a token with which one node can join the cluster.",
                                      {.status = 201, .secret = true}),
      define<cluster::drain_request>("cluster.drain", "POST /cluster/peers/{member}/drain", allow::admin,
                                     "Move a member's data to the other members."),
      define<cluster::remove_member_request>("cluster.remove", "DELETE /cluster/peers/{member}", allow::admin,
                                             "Remove a member from the cluster.",
                                             {.description = "Its own admin token ends, and it stops. It still has the "
                                                             "wallet keys. Drain a member that is up first."}),
      define<cluster::transfer_request>("cluster.transfer", "POST /cluster/leader", allow::admin,
                                        "Make another member the leader."),
      define<cluster::get_policy_request>("cluster.policy", "GET /cluster/policy", allow::admin,
                                          "Show the budgets and other limits that all members inherit."),
      define<cluster::set_policy_request>(
          "cluster.setPolicy", "PUT /cluster/policy/{name}", allow::admin, "Change a setting of the cluster's policy.",
          {.description = "It takes effect at once. A member that was started with its own value keeps that."}),
      define<cluster::clear_policy_request>("cluster.clearPolicy", "DELETE /cluster/policy/{name}", allow::admin,
                                            "Give a setting of the cluster's policy its default."),
      define<collections::due_removals_request>(
          "cluster.resumePreview", "GET /cluster/resume", allow::admin,
          "Show what the rules of the collections remove once the node is resumed."),
      define<cluster::resume_payments_request>(
          "cluster.resume", "POST /cluster/resume", allow::admin,
          "Let the node pay and write to its vaults again after a recovery or an import."),
  };
}

} // namespace weir::api::member_ops
