#include "actors/cluster/members/member_service.hpp"

#include "actors/cluster/consensus/admission.hpp"
#include "actors/cluster/members/removal_check.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/model/warm/leaving.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/send.hpp>

namespace weir::cluster {

namespace membership {

constexpr std::size_t max_open_invitations = 1000, max_token_members = 3, max_token_addresses = 8;
constexpr std::chrono::minutes component_timeout{1};

/// This member's addresses come first.
result<join_token> new_join_token(const request_context& c) {
  join_token token{bytes(32), {}};
  c.env().world.random(token.secret);
  WEIR_TRY(auto members, c.newest()->list<member>());
  std::ranges::stable_partition(members, [&](const auto& m) { return m.value.id == c.env().cluster->self; });
  members.resize(std::min(members.size(), max_token_members));
  for (const auto& m : members)
    for (std::size_t i = 0; i < std::min(m.value.addresses.size(), max_token_addresses); ++i)
      token.addresses.push_back({m.value.id, m.value.addresses[i]});
  return token;
}

task<invitation_view> invite(const request_context& c, const invite_request& q) {
  WEIR_CO_CHECK(require_membership(c.env().cluster.get()));
  WEIR_CO_TRY(const auto token, new_join_token(c));
  const auto now = c.now();
  member_invitation made{invitation_key(token.secret), unix_ms{now.value + q.lifetime_s * 1000}, {}};
  WEIR_CO_TRY(const auto by, credentials::maker_of(c.who, *c.newest()));
  by.mark(made);
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto all, newest.list<member_invitation>());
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
    WEIR_CHECK(credentials::touch_makers(newest, made.maker_users, {}, t));
    t.create(made).say(event_kind::member_invited, c.env().cluster->self, operator_owner);
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  crash_point("cluster.invited");
  co_return invitation_view{token.text(), made.expires};
}

task<nothing> remove_member(const request_context& c, const remove_member_request& q) {
  WEIR_CO_CHECK(require_membership(c.env().cluster.get()));
  WEIR_CO_TRY(const auto found, find_member(*c.newest(), q.member));
  if (!q.force)
    WEIR_AWAIT_CHECK(check_removal(c, found.value.id));
  if (q.dry_run)
    co_return nothing{};
  if (!c.who.token_hash.empty()) // the check can take long
    WEIR_CO_CHECK(check_credential(c.who, *c.newest(), c.now()));
  const remove_peer request{found.value.id};
  WEIR_AWAIT_CHECK(c.ask(component_timeout, c.env().cluster->consensus, request));
  crash_point("cluster.member_removed");
  co_return nothing{};
}

task<drain_view> drain(const request_context& c, const drain_request& q) {
  WEIR_CO_CHECK(require_membership(c.env().cluster.get()));
  drain_view view;
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto found, find_member(newest, q.member));
    WEIR_TRY(const auto all, newest.list<member>());
    auto changed = found.value;
    changed.draining = !q.cancel;
    view = {changed.id, changed.name, changed.draining, 0};
    transaction_builder t;
    if (changed == found.value)
      return t;
    const auto target =
        std::ranges::find_if(all, [&](const auto& m) { return m.value.id != changed.id && !m.value.draining; });
    if (changed.draining && target == all.end())
      return fail(errc::precondition, "No other member can take the data. Add one first.", q.member);
    if (changed.draining)
      t.must_be_unchanged(*target);
    t.update(found, changed);
    t.say(event_kind::member_changed, changed.id, {},
          {records::fact("name", changed.name), records::fact("draining", changed.draining)});
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  crash_point("cluster.draining");
  WEIR_AWAIT(const auto state, c.ask(component_timeout, c.env().cluster->consensus, get_state{}));
  auto count = [cluster = c.env().cluster, state, id = view.id] {
    return copies_left_to_drain(*cluster, *state.snapshot, id);
  };
  WEIR_AWAIT(view.remaining, c.run_blocking(pool_lane::read, count));
  co_return view;
}

task<leader_view> transfer(const request_context& c, const transfer_request& q) {
  WEIR_CO_CHECK(require_membership(c.env().cluster.get()));
  transfer_leadership request;
  if (!q.member.empty()) {
    WEIR_CO_TRY(const auto found, find_member(*c.newest(), q.member));
    request.to = found.value.id;
  }
  WEIR_AWAIT_CHECK(c.ask(component_timeout, c.env().cluster->consensus, request));
  const auto state = c.newest();
  WEIR_CO_TRY(const auto fence, state->get<leader>(records::table_of<leader>::key()));
  WEIR_CO_TRY(const auto elected, find_member(*state, fence.value.id));
  co_return leader_view{elected.value.id, elected.value.name};
}

task<nothing> resume_payments(const request_context& c, const resume_payments_request& q) {
  return c.commit([abandons = q.abandons_providers](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto pause, newest.find<payment_pause>(payment_pause::key));
    if (is_node_read_only(newest) != abandons)
      return fail(errc::precondition,
                  abandons ? "The node was not recovered without its chain. `weir warm end` leaves its providers."
                           : read_only_node);
    WEIR_TRY(auto t, abandons ? warm::abandon_providers(newest) : transaction_builder{});
    if (pause)
      t.remove(*pause).say(event_kind::payments_resumed, "cluster");
    return t;
  });
}

/// Every member counts as new, so each master moves its objects to where it would put them today.
task<nothing> rebalance(const request_context& c, const rebalance_request& /*q*/) {
  WEIR_CHECK(require_replication(c.env().cluster.get()));
  return c.commit([](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto all, newest.list<member_health>());
    for (const auto& before : all) {
      auto after = before.value;
      after.first_seen = newest.at();
      t.update(before, after);
    }
    return t;
  });
}

class member_service : public service {
public:
  member_service() {
    serve(invite);
    serve(remove_member);
    serve(drain);
    serve(transfer);
    serve(resume_payments);
    serve(rebalance);
  }

private:
  status start(const records::reader& /*state*/) override {
    if (env().cluster)
      for (const auto& informer : components_of(*env().cluster).informers)
        (void)report_metrics(informer); // it runs as long as the service
    return {};
  }

  /// The other members get the first value at once, and later ones with the heartbeats.
  task<nothing> report_metrics(informer_actor informer) {
    const auto& monitor = components_of(*env().cluster).monitor;
    std::string previous;
    for (bool failed = false;;) {
      WEIR_AWAIT_RESULT(const auto measured, ask(2 * component_timeout, informer, atom::get_v));
      if (measured) {
        if (previous.empty() && !measured->value.empty())
          caf::anon_send(monitor, atom::broadcast_v, *measured);
        else
          caf::anon_send(monitor, atom::log_metric_v, *measured);
        if (measured->name == metrics::free_space && measured->value == "0" && previous != "0")
          (void)warn_of_full_store();
        previous = measured->value;
      } else if (!failed && !*env().stopping) {
        WEIR_AWAIT_RESULT(const auto name, ask(component_timeout, informer, atom::identify_v));
        spdlog::warn("cluster: cannot measure {}: {}", name.value_or("a metric"), to_string(measured.error()));
      }
      failed = !measured;
      WEIR_AWAIT_CHECK(delay(std::chrono::milliseconds{env().cluster->settings.metric_interval_ms}));
    }
  }

  /// It names the limit, because a Kubo daemon has a small one by default.
  task<nothing> warn_of_full_store() {
    const auto& parts = components_of(*env().cluster);
    const std::string setting = parts.kubo ? "Datastore/StorageMax" : "disk-limit";
    WEIR_AWAIT_RESULT(const auto limit, ask(component_timeout, parts.connector, atom::config_key_v, setting));
    const bool is_limited = limit && limit->items.at(0) != "0";
    spdlog::warn("cluster: this member is full and gets no more copies{}",
                 is_limited ? "; its " + setting + " is " + limit->items.at(0) : "");
    co_return nothing{};
  }
};

} // namespace membership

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

status require_membership(const cluster_context* cluster) {
  if (cluster != nullptr)
    return {};
  return fail(errc::precondition,
              "This node is not in a cluster. Start it with --cluster to make it the first member.");
}

std::shared_ptr<service> make_member_service() {
  return std::make_shared<membership::member_service>();
}

} // namespace weir::cluster
