// The members of a cluster, its leader and its invitations.
#include "actors/cluster/consensus/admission.hpp"
#include "actors/cluster/replication/replicas.hpp"
#include "node/operations/cluster/removal_check.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api::member_ops {

using cluster::member;

constexpr std::size_t max_open_invitations = 1000, max_token_members = 3, max_token_addresses = 8;

struct member_view {
  cluster::peer_state state;
  bool is_self = false;
  std::string role;
  schema::map<std::string> tags, urls;

  static member_view of(const context& c, const cluster::peer_state& state) {
    const auto& m = state.member;
    member_view view{state, m.id == c.node->cluster->self, m.api && m.core ? "both" : m.api ? "api" : "core", {}, {}};
    for (const auto& [name, value] : m.tags)
      view.tags.emplace_back(name, value);
    for (const auto& [name, value] : m.urls)
      view.urls.emplace_back(name, value);
    return view;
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

status require_membership(const context& c) {
  if (c.node->cluster)
    return {};
  return fail(errc::precondition,
              "This node is not in a cluster. Start it with --cluster to make it the first member.");
}

/// By its id, or by its name if only one member has that.
result<stored<member>> find_member(const records::reader& r, const std::string& text) {
  WEIR_TRY(auto members, r.list<member>());
  if (const auto exact = std::ranges::find(members, text, [](const auto& m) { return m.value.id; });
      exact != members.end())
    return *exact;
  std::erase_if(members, [&](const auto& m) { return m.value.name != text; });
  if (members.size() > 1)
    return fail(errc::invalid_argument, "Several members have this name. Use the id.", text);
  if (members.empty())
    return no_such("member", text);
  return members.front();
}

status list(const context& c, const no_request& /*unused*/, const reply<member_list>& done) {
  WEIR_CHECK(require_membership(c));
  auto to_list = [c](const cluster::peer_set& set) -> result<member_list> {
    const auto r = c.newest();
    WEIR_TRY(const auto identity, r->find<cluster::cluster_identity>(cluster::cluster_identity::key));
    WEIR_TRY(const auto pause, r->find<cluster::payment_pause>(cluster::payment_pause::key));
    member_list all{{}, identity ? identity->value.id : "", {}, pause.has_value(), r->at()};
    for (const auto& peer : set.peers) {
      all.items.push_back(member_view::of(c, peer));
      if (peer.leader)
        all.leader = peer.member.id;
    }
    std::ranges::stable_sort(all.items, {}, [](const member_view& m) { return m.state.member.joined; });
    return all;
  };
  return c.ask(done.from<cluster::peer_set>(to_list), ask_time, c.node->cluster->consensus, cluster::get_peers{});
}

struct invite_request {
  std::int64_t lifetime_s = 86'400;
  void describe(schema::builder& f) {
    f("expires", lifetime_s, "How long the token is valid. The default is 1d.")
        .in(schema::unit::seconds)
        .range(1, 366LL * 86'400);
  }
};

struct invitation_view {
  std::string token;
  unix_ms expires;
  void describe(schema::builder& f) {
    f("token", token, "For `weir node --join`. It admits one node, which receives the wallet keys.");
    f("expires", expires);
  }
};

status invite(const context& c, const invite_request& q, const reply<invitation_view>& done) {
  WEIR_CHECK(require_membership(c));
  cluster::join_token token{bytes(32), {}};
  c.node->world.random(token.secret);
  WEIR_TRY(auto members, c.newest()->list<member>());
  std::ranges::stable_partition(members, [&](const auto& m) { return m.value.id == c.node->cluster->self; });
  members.resize(std::min(members.size(), max_token_members));
  for (const auto& m : members)
    for (std::size_t i = 0; i < std::min(m.value.addresses.size(), max_token_addresses); ++i)
      token.addresses.push_back({m.value.id, m.value.addresses[i]});
  const auto now = c.node->clock();
  const cluster::member_invitation made{
      cluster::invitation_key(token.secret), unix_ms{now.value + q.lifetime_s * 1000}, {}};
  auto build = [made, now, by = c.node->cluster->self](const records::reader& newest,
                                                       nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto all, newest.list<cluster::member_invitation>());
    transaction_builder t;
    std::size_t open = 0;
    for (const auto& other : all) {
      if (other.value.key == made.key)
        return transaction_builder{};
      other.value.expires < now ? static_cast<void>(t.erase(other.value)) : static_cast<void>(++open);
    }
    if (open >= max_open_invitations)
      return fail(errc::too_large, "Too many invitations have not expired yet.", {},
                  std::to_string(max_open_invitations));
    t.create(made).say(event_kind::member_invited, by, operator_owner);
    return t;
  };
  return c.commit(done.with<nothing>({token.text(), made.expires}), build);
}

struct member_request {
  std::string member;
  void describe(schema::builder& f) { f("member", member, "The id or the name of the member."); }
};

/// The member's copies in any state. Reads the whole table of replicas.
result<std::uint64_t> count_copies(const records::reader& r, const cluster::member_id& id) {
  std::uint64_t count = 0;
  WEIR_CHECK(r.each<cluster::replica>(
      [&](const stored<cluster::replica>& copy) { count += copy.value.member == id ? 1 : 0; }));
  return count;
}

struct remove_request : member_request {
  bool force = false;
  void describe(schema::builder& f) {
    member_request::describe(f);
    f("force", force, "Remove it although it has the only verified copy of some data.").in_query();
  }
};

status remove(const context& c, const remove_request& q, const reply<nothing>& done) {
  WEIR_CHECK(require_membership(c));
  WEIR_TRY(const auto found, find_member(*c.newest(), q.member));
  auto remove_member = [c, done, id = found.value.id](nothing) {
    return c.ask(done, ask_time, c.node->cluster->consensus, cluster::remove_peer{id});
  };
  return q.force ? remove_member({}) : check_removal(c, found.value.id, done.after<nothing>(remove_member));
}

struct drain_request : member_request {
  bool cancel = false;
  void describe(schema::builder& f) {
    member_request::describe(f);
    f("cancel", cancel, "Stop draining, so that the member gets data again.");
  }
};

struct drain_view {
  std::string id, name;
  bool draining = false;
  std::uint64_t remaining = 0;
  void describe(schema::builder& f) {
    f("id", id);
    f("name", name);
    f("draining", draining);
    f("remaining", remaining, "The copies that the member still has.");
  }
};

status drain(const context& c, const drain_request& q, const reply<drain_view>& done) {
  WEIR_CHECK(require_membership(c));
  auto count = [c, done](const drain_view& changed) {
    return c.in_background(done, false, [c, changed]() -> result<drain_view> {
      auto view = changed;
      WEIR_TRY(view.remaining, count_copies(*c.newest(), view.id));
      return view;
    });
  };
  return c.commit(done.after<drain_view>(count),
                  [q](const records::reader& newest, drain_view& view) -> result<transaction_builder> {
                    WEIR_TRY(const auto found, find_member(newest, q.member));
                    WEIR_TRY(const auto all, newest.list<member>());
                    auto changed = found.value;
                    changed.draining = !q.cancel;
                    view = {changed.id, changed.name, changed.draining, 0};
                    transaction_builder t;
                    if (changed == found.value)
                      return t;
                    const auto target = std::ranges::find_if(
                        all, [&](const auto& m) { return m.value.id != changed.id && !m.value.draining; });
                    if (changed.draining && target == all.end())
                      return fail(errc::precondition, "No other member can take the data. Add one first.", q.member);
                    if (changed.draining)
                      t.must_be_unchanged(*target);
                    t.update(found, changed);
                    t.say(event_kind::member_changed, changed.id, {},
                          {records::fact("name", changed.name), records::fact("draining", changed.draining)});
                    return t;
                  });
}

struct transfer_request {
  std::string member;
  void describe(schema::builder& f) {
    f("member", member, "The id or the name of the new leader. The default is any voter that is up.");
  }
};

struct leader_view {
  std::string id, name;
  void describe(schema::builder& f) {
    f("leader", id);
    f("name", name);
  }
};

status transfer(const context& c, const transfer_request& q, const reply<leader_view>& done) {
  WEIR_CHECK(require_membership(c));
  cluster::transfer_leadership request;
  if (!q.member.empty()) {
    WEIR_TRY(const auto found, find_member(*c.newest(), q.member));
    request.to = found.value.id;
  }
  auto to_view = [c](nothing) -> result<leader_view> {
    const auto r = c.newest();
    WEIR_TRY(const auto fence, r->get<cluster::leader>(records::table_of<cluster::leader>::key()));
    WEIR_TRY(const auto found, find_member(*r, fence.value.id));
    return leader_view{found.value.id, found.value.name};
  };
  return c.ask(done.from<nothing>(to_view), ask_time, c.node->cluster->consensus, std::move(request));
}

status resume(const context& c, const no_request& /*unused*/, const reply<nothing>& done) {
  WEIR_CHECK(require_membership(c));
  return c.commit(done, [](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto pause, newest.find<cluster::payment_pause>(cluster::payment_pause::key));
    transaction_builder t;
    if (pause)
      t.remove(*pause).say(event_kind::payments_resumed, "cluster");
    return t;
  });
}

operations table() {
  return {
      define<list>("cluster.peers", "GET /cluster/peers", allow::admin, "List the members of the cluster."),
      define<invite>("cluster.invite", "POST /cluster/invitations", allow::admin,
                     "Create a token with which one node can join the cluster.", {.status = 201, .secret = true}),
      define<drain>("cluster.drain", "POST /cluster/peers/{member}/drain", allow::admin,
                    "Move a member's data to the other members."),
      define<remove>("cluster.remove", "DELETE /cluster/peers/{member}", allow::admin,
                     "Remove a member from the cluster.",
                     {.description = "The removed node still has the wallet keys. Drain a member that is up first."}),
      define<transfer>("cluster.transfer", "POST /cluster/leader", allow::admin, "Make another member the leader."),
      define<resume>("cluster.resume", "POST /cluster/resume", allow::admin,
                     "Allow deals and payments again after a recovery or an import."),
  };
}

} // namespace weir::api::member_ops
