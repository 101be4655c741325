// The peer monitor. Survives a restart: nothing.
#include "actors/cluster/replication/allocation_service.hpp"
#include "actors/cluster/replication/component_actors.hpp"
#include "actors/cluster/replication/phi_detector.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask_warm.hpp"
#include "actors/support/service/chain_notifier.hpp"
#include "messages/support/log.hpp"

#include <deque>

#include <caf/send.hpp>

namespace weir::cluster {

namespace monitoring {

using std::chrono::milliseconds;
using monitor_impl = peer_monitor_actor::extend_with<peer_handler>;
using time_point = caf::actor_clock::time_point;

constexpr const char* heartbeat_method = "PeerMonitor.LogMetric";
constexpr std::size_t max_alerts = 1000, max_metrics = 32;
/// A chain node that stays this far behind that of another member for this long has lost its network.
constexpr std::uint64_t max_head_lag = 10;
constexpr std::chrono::seconds max_head_lag_time{10};
constexpr std::chrono::seconds max_standstill{5};
/// These are listed only when they are asked for by name.
constexpr std::array<std::string_view, 5> internal_metrics{metrics::revision, metrics::lag, metrics::followed,
                                                           metrics::abilities, metrics::head};

struct heartbeat {
  static constexpr std::uint32_t version = 1;
  std::string incarnation; ///< differs after each start
  std::uint64_t interval_ms = 0;
  bool regular = true; ///< false for an extra one, which is no sample for the detector
  std::vector<named_value> metrics;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("incarnation", s.incarnation);
    v("intervalMs", s.interval_ms);
    v("regular", s.regular);
    v("metrics", s.metrics);
  }
};

struct peer {
  std::string incarnation; ///< empty until the first heartbeat
  phi_detector detector;
  time_point heard, sampled;
  member_report report;
};

struct monitor_state {
  explicit monitor_state(monitor_impl::pointer self) : self{self} {}

  milliseconds interval() const { return milliseconds{d.cluster->settings.metric_interval_ms}; }

  void add_peer(const member_id& id) {
    const auto [entry, added] = peers.try_emplace(id);
    if (!added)
      return;
    entry->second.heard = self->clock().now();
    send_heartbeat(id, false);
  }

  void tick() {
    const auto now = self->clock().now();
    // After a pause of this process, the silence of the others proves nothing.
    if (const auto late = now - std::exchange(ticked, now) - interval(); late > interval())
      for (auto& [id, p] : peers)
        p.heard = std::min(now, p.heard + late);
    measure_abilities();
    probe_contracts();
    for (const auto& [id, p] : peers)
      send_heartbeat(id, true);
    notifier.observe(d);
    if (const auto& chain = d.world.chain)
      d.cluster->leading ? chain->follow_self() : chain->follow_leader(no_epoch);
    notifier.observe(d);
    evaluate();
    run_after(self, d.commits.timer, interval(), [this] { tick(); });
  }

  /// A devnet can pass many epochs at once, so a member that follows one is not behind while its head moves.
  bool has_current_chain(const chain_view& chain, std::uint64_t head) {
    const auto is_ahead = [head](const auto& entry) {
      return entry.second.report.responsive && entry.second.report.number(metrics::head) > head + max_head_lag;
    };
    const auto now = self->clock().now();
    const bool has_moved = std::exchange(last_head, head) != head;
    if (std::ranges::none_of(peers, is_ahead) || (has_moved && chain.is_simulated()))
      caught_up_at = now;
    return chain.is_receiving_heads() && now - caught_up_at < max_head_lag_time;
  }

  /// A failed write of the Raft log shows only in that the records stand still while those of others are ahead.
  bool applies_log() {
    const auto head = d.records().head().value;
    const auto is_ahead = [head](const auto& entry) {
      return entry.second.report.responsive && entry.second.report.number(metrics::revision) > head;
    };
    const auto now = self->clock().now();
    if (std::exchange(last_revision, head) != head || std::ranges::none_of(peers, is_ahead))
      applied_at = now;
    return now - applied_at < max_standstill;
  }

  result<bool> could_lead_warm_storage() const {
    const auto state = d.look();
    WEIR_TRY(const auto account, state->find<warm::account_record>(warm::account_record::key));
    WEIR_TRY(const bool is_default, warm::resolves_to_warm(*state, d.archive.get(), storage_choice::inherit));
    WEIR_TRY(const auto me, state->find<member>(d.cluster->self));
    return (account || is_default) && me && me->value.core;
  }

  /// Only the leader reads the contracts for its work, so each member that could lead tries one call now and then.
  void probe_contracts() {
    constexpr int ticks_after_success = 20, ticks_after_failure = 5;
    if (!endpoint || !own.has_chain || is_probing || --ticks_until_probe > 0)
      return;
    ticks_until_probe = ticks_after_failure;
    const auto is_needed = could_lead_warm_storage();
    d.health().report("cannot read whether warm storage is in use", to_status(is_needed));
    if (!is_needed || !*is_needed)
      return;
    is_probing = true;
    ask_warm(self, endpoint, warm::get_prices{}).then([this](const result<warm::price_list>& read) {
      is_probing = false;
      ticks_until_probe = read ? ticks_after_success : ticks_after_failure;
      const bool is_throttled =
          !read && (read.error().code == errc::rate_limited || read.error().code == errc::overloaded);
      if (!is_throttled)
        own.reads_contracts = !std::exchange(has_probe_failed, !read) || read.ok();
    });
  }

  void measure_abilities() {
    const auto& id = d.cluster->self;
    const auto& chain = d.world.chain;
    const auto head = static_cast<std::uint64_t>(
        chain && chain->is_receiving_heads() ? std::max<std::int64_t>(chain->evidence().head.value, 0) : 0);
    log(id, {metrics::head, id, std::to_string(head), {}});
    own.has_chain = chain && has_current_chain(*chain, head);
    own.can_write = applies_log() && d.records().last_commit() && d.records().last_local_write()
                    && peers[id].report.number(metrics::free_space, 1) > 0;
    log(id, {metrics::abilities, id, own.text(), {}});
  }

  /// The other members learn of a change at once, because they may be waiting for one that sees the source.
  void note_sources(const metric& m) {
    auto sources = member_abilities::parse(m.value).sources;
    if (std::exchange(own.sources, sources) != sources)
      publish({metrics::abilities, d.cluster->self, own.text(), {}});
  }

  /// Heartbeats carry the last values, so a slow informer never makes this member look dead.
  void log(const member_id& from, const metric& m) {
    const auto found = peers.find(from);
    if (found == peers.end())
      return;
    auto& known = found->second.report.metrics;
    if (const auto old = std::ranges::find(known, m.name, &named_value::name); old != known.end())
      old->value = m.value;
    else if (known.size() < max_metrics)
      known.push_back({m.name, m.value});
  }

  void publish(const metric& m) {
    log(d.cluster->self, m);
    for (const auto& [id, p] : peers)
      send_heartbeat(id, false);
    evaluate();
  }

  void send_heartbeat(const member_id& to, bool regular) {
    if (to == d.cluster->self)
      return;
    heartbeat beat{incarnation, d.cluster->settings.metric_interval_ms, regular, peers[d.cluster->self].report.metrics};
    beat.metrics.push_back({metrics::revision, std::to_string(d.records().head().value)});
    const bool follows_deals = d.cluster->leading && d.world.chain && d.directory->handle_of(service_ids::deal_tracker);
    beat.metrics.push_back({metrics::followed, follows_deals ? std::to_string(d.world.chain->followed().value) : "-"});
    request_by(
        self, d.cluster->peers, std::chrono::seconds{10}, [](const peer_reply&) {}, [](const caf::error&) {},
        peer_call{to, heartbeat_method, records::encode(beat), std::chrono::seconds{2}});
  }

  result<peer_reply> receive(const peer_request& request) {
    WEIR_TRY(auto beat, records::decode<heartbeat>(request.body));
    if (!d.look()->get<member>(request.from)) // it was removed, or this member has not applied its joining yet
      return peer_reply{};
    add_peer(request.from);
    auto& p = peers[request.from];
    const auto now = self->clock().now();
    if (std::exchange(p.incarnation, beat.incarnation) != beat.incarnation) {
      p.detector = phi_detector{milliseconds{beat.interval_ms}};
      p.sampled = {};
      send_heartbeat(request.from, false);
    }
    if (beat.regular)
      p.detector.add(now - std::exchange(p.sampled, now));
    p.heard = now;
    p.report.received = d.world.wall();
    beat.metrics.resize(std::min(beat.metrics.size(), max_metrics));
    const bool has_moved = value_of(p.report.metrics, metrics::ipfs) != value_of(beat.metrics, metrics::ipfs);
    p.report.metrics = std::move(beat.metrics);
    const auto head = d.records().head().value;
    const auto lag = static_cast<std::int64_t>(head - p.report.number(metrics::revision, head));
    p.report.metrics.push_back({metrics::lag, std::to_string(lag)});
    note_followed(p.report);
    if (!p.report.responsive || !beat.regular || has_moved)
      evaluate();
    if (has_moved) // a fetch dials again if this fails
      (void)ask_actor(self, std::chrono::minutes{1}, components_of(*d.cluster).connector, atom::dial_v);
    return peer_reply{};
  }

  void note_followed(const member_report& report) {
    const auto& chain = d.world.chain;
    if (!chain || d.cluster->leading)
      return;
    notifier.observe(d);
    if (const auto height = report.number(metrics::followed, UINT64_MAX); height != UINT64_MAX) {
      chain->follow_leader(epoch{static_cast<std::int64_t>(height)});
      if (const auto head = report.number(metrics::head); head != 0) // 0 while the leader gets no heads
        take_leader_head(epoch{static_cast<std::int64_t>(head)});
    }
    notifier.observe(d);
  }

  /// A member that has lost its chain needs the epoch to tell the age of a check, and to repeat work that is due.
  void take_leader_head(epoch head) {
    const auto& chain = d.world.chain;
    if (chain->is_receiving_heads() || !d.is_chain_current())
      return;
    if (head <= d.clock->now())
      return chain->on_leader_head();
    self->request(d.ticker, std::chrono::seconds{30}, weir::tick{head})
        .then([chain] { chain->on_leader_head(); }, [](const caf::error&) {}); // the next heartbeat repeats it
  }

  /// Only a record that was read excuses the member's silence.
  bool is_joining_member(const member_id& id) const {
    const auto found = d.look()->get<member>(id);
    d.commits.report("cannot read a silent member", to_status(found));
    return found && found->value.is_joining();
  }

  void evaluate() {
    member_reports reports;
    auto abilities = std::make_shared<ability_reports>();
    const auto now = self->clock().now();
    for (auto& [id, p] : peers) {
      auto& r = p.report;
      if (id == d.cluster->self) {
        r.responsive = true;
        r.received = d.world.wall();
      } else {
        r.silent = std::chrono::duration_cast<milliseconds>(now - p.heard);
        r.phi = p.detector.phi(r.silent);
        const bool was_responsive = r.responsive;
        r.responsive = !p.incarnation.empty() && r.phi < phi_detector::threshold;
        if (was_responsive && !r.responsive)
          alert(id, r);
        r.is_absent_joiner = !r.responsive && is_joining_member(id);
      }
      reports.emplace(id, r);
      if (r.responsive)
        abilities->emplace(id, member_abilities::parse(value_of(r.metrics, metrics::abilities)));
    }
    d.cluster->abilities.store(std::move(abilities));
    components_of(*d.cluster).publish(std::move(reports));
    (void)d.directory->ask(self, members_reported::service, {}, members_reported{}); // the next report repeats it
  }

  void alert(const member_id& id, const member_report& report) {
    spdlog::warn("member {} has not responded for {} ms", id, report.silent.count());
    alerts.push_front({metrics::ping, id, std::to_string(report.received.value), d.world.wall(), false});
    if (alerts.size() > max_alerts)
      alerts.pop_back();
  }

  metric_list latest(const std::string& wanted) const {
    metric_list found;
    for (const auto& [id, p] : peers) {
      auto all = p.report.metrics;
      all.push_back({metrics::ping, std::to_string(p.report.received.value)});
      for (const auto& m : all)
        if (wanted.empty() ? std::ranges::count(internal_metrics, m.name) == 0 : m.name == wanted)
          found.items.push_back({m.name, id, m.value, p.report.received, p.report.responsive});
    }
    return found;
  }

  static constexpr const char* name = "peer_monitor";
  monitor_impl::pointer self;
  domain d;
  std::string incarnation;
  time_point ticked, caught_up_at, applied_at;
  std::uint64_t last_head = 0, last_revision = 0;
  member_abilities own;
  chain_actor endpoint;
  int ticks_until_probe = 0;
  bool is_probing = false, has_probe_failed = false;
  chain_notifier notifier;
  std::map<member_id, peer> peers; ///< including this member
  std::deque<metric> alerts;
};

monitor_impl::behavior_type monitor(self_of<monitor_impl, monitor_state> self, domain d, chain_actor chain) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.endpoint = std::move(chain);
  state.incarnation = state.d.world.uuid();
  state.ticked = state.caught_up_at = state.applied_at = self->clock().now();
  caf::anon_send(state.d.cluster->peers, register_method{heartbeat_method, call_policy::members, peer_handler{self}});
  state.add_peer(state.d.cluster->self);
  state.measure_abilities(); // the first heartbeat needs them
  if (const auto members = state.d.look()->list<member>()) {
    for (const auto& m : *members)
      state.add_peer(m.value.id);
  } else { // their heartbeats add them
    state.d.health().report("cannot list the members", members.error());
  }
  state.tick();
  return {
      [self](atom::create, const member_id& id) { self->state.add_peer(id); },
      [self](atom::remove, const member_id& id) { self->state.peers.erase(id); },
      [self](atom::log_metric, const metric& m) {
        m.name == metrics::sources ? self->state.note_sources(m) : self->state.log(m.peer, m);
      },
      [self](atom::broadcast, const metric& m) { self->state.publish(m); },
      [self](atom::list, const std::string& wanted) { return self->state.latest(wanted); },
      [self](atom::alerts) {
        return metric_list{{self->state.alerts.begin(), self->state.alerts.end()}};
      },
      [self](const peer_request& request) { return reply(self->state.receive(request)); },
  };
}

} // namespace monitoring

peer_monitor_actor spawn_peer_monitor(caf::actor_system& system, domain d, chain_actor chain) {
  return system.spawn(monitoring::monitor, std::move(d), std::move(chain));
}

} // namespace weir::cluster
