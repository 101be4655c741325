// The allocator. The peer monitor wakes it with each new report. When the members' state has changed, it reads all
// objects in slices, so its memory does not grow with their number. Survives a restart: everything, in the records.
#include "actors/cluster/replication/allocation.hpp"
#include "actors/cluster/replication/components.hpp"
#include "actors/cluster/replication/phi_detector.hpp"
#include "actors/cluster/replication/pins.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"

#include <set>

#include <caf/send.hpp>

namespace weir::cluster {

namespace mastering {

using std::chrono::milliseconds;
using allocator_impl =
    pin_allocator_actor::extend<follows_log, caf::reacts_to<atom::wake>, caf::reacts_to<atom::start>>;

constexpr std::size_t slice = 256, max_batch = 128, max_pending = 4096;
/// A pin that was allocated just before the members changed may be committed just after the scan has passed it.
constexpr milliseconds second_scan_delay{3000};

std::vector<event_kind> followed() {
  using enum event_kind;
  return {member_joined, member_changed, member_removed, member_seen, member_failed, leader_elected, replica_failed};
}

struct allocator_state {
  explicit allocator_state(allocator_impl::pointer self) : self{self} {}

  void on_event(const event& e) {
    const auto& monitor = components_of(*d.cluster).monitor;
    if (e.kind == event_kind::replica_failed) {
      pending.size() < max_pending ? void(pending.insert(object_id{e.subject})) : void(scan_wanted = true);
      return resume();
    }
    if (e.kind == event_kind::member_joined)
      caf::anon_send(monitor, atom::create_v, e.subject);
    if (e.kind == event_kind::member_removed)
      caf::anon_send(monitor, atom::remove_v, e.subject);
    review();
  }

  /// Starts a scan if something has changed that allocations depend on.
  void review() {
    const auto members = read_roster(*d.cluster, *d.look());
    if (!members || !d.cluster->caught_up)
      return;
    std::string summary = d.cluster->leading ? "leading" : "";
    bool changed = false;
    for (const auto& c : *members) {
      summary += c.member.id + std::to_string(c.first_seen.value);
      for (const bool flag : {c.responsive, c.failed, c.member.draining, c.member.core, c.free_bytes == 0})
        summary += flag ? '1' : '0';
      for (const auto& tag : c.member.tags)
        summary.append(tag.name).append(tag.value);
      auto& lowest = lowest_free.try_emplace(c.member.id, c.free_bytes).first->second;
      const bool gained_room = c.free_bytes / 2 > lowest;
      lowest = gained_room ? c.free_bytes : std::min(lowest, c.free_bytes);
      changed = changed || gained_room;
    }
    if (std::exchange(last_summary, summary) != summary || changed) {
      start_scan();
      if (!std::exchange(second_scan_due, true))
        run_after(self, d.commits.timer, second_scan_delay, [this] {
          second_scan_due = false;
          start_scan();
        });
    }
    if (d.cluster->leading && !std::exchange(leader_busy, true))
      lead();
  }

  // The leader's duties.

  void lead() {
    auto worked = std::make_shared<bool>(false);
    auto build = [this, worked](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      if (d.cluster->leading)
        WEIR_CHECK(judge_members(newest, t));
      if (d.cluster->leading && t.empty())
        WEIR_CHECK(expire_pins(newest, t));
      if (d.cluster->leading && t.empty())
        WEIR_CHECK(forget_removed_members(newest, t));
      *worked = !t.empty() || !purge_cursor.empty();
      return t;
    };
    d.commits.commit(self, build, [this, worked](const status& s) {
      leader_busy = false;
      if (!s)
        spdlog::warn("cannot record the members' health or expired pins: {}", to_string(s.error()));
      else if (*worked)
        self->send(allocator_impl{self}, atom::wake_v);
    });
  }

  status judge_members(const records::reader& state, transaction_builder& t) const {
    const auto reports = components_of(*d.cluster).reports();
    const std::chrono::seconds grace{d.cluster->settings.failure_grace_s};
    WEIR_TRY(const auto members, state.list<member>());
    for (const auto& m : members) {
      const auto& id = m.value.id;
      WEIR_TRY(const auto before, state.find<member_health>(id));
      auto health = before ? before->value : member_health{.member = id, .first_seen = state.at()};
      if (const auto report = reports->find(id); report != reports->end() && report->second.responsive) {
        if (health.failed) // its copies have moved, so it takes a share as a new member does
          health.first_seen = state.at();
        health.silent = health.failed = false;
      } else if (report != reports->end() && report->second.phi >= phi_detector::threshold) {
        health.silent = true;
        health.failed = health.failed || report->second.silent >= grace;
      }
      if (before && before->value.silent == health.silent && before->value.failed == health.failed)
        continue;
      before ? t.update(*before, health) : t.create(health);
      t.say(health.failed   ? event_kind::member_failed
            : health.silent ? event_kind::member_silent
                            : event_kind::member_seen,
            id, {}, {records::fact("name", m.value.name)});
    }
    return {};
  }

  status expire_pins(const records::reader& state, transaction_builder& t) const {
    std::vector<pin_expiry> due;
    WEIR_CHECK(state.each<pin_expiry>([&, now = d.world.wall()](const stored<pin_expiry>& e) {
      if (static_cast<std::int64_t>(e.value.time) > now.value)
        return false;
      due.push_back(e.value);
      return due.size() < max_batch;
    }));
    for (const auto& e : due) {
      WEIR_CHECK(remove_pin_object(state, e.object, "it expired", t));
      t.erase(e);
    }
    return {};
  }

  /// Deletes a slice of the replica records of members that were removed, and at last their health records.
  status forget_removed_members(const records::reader& state, transaction_builder& t) {
    WEIR_TRY(const auto known, state.list<member_health>());
    for (const auto& health : known) {
      const auto& id = health.value.member;
      WEIR_TRY(const auto present, state.find<member>(id));
      if (present)
        continue;
      if (std::exchange(purged, id) != id)
        purge_cursor.clear();
      std::size_t seen = 0;
      std::string last;
      auto visit = [&](const stored<replica>& r) {
        if (r.value.member == id)
          t.remove(r);
        last = records::table_of<replica>::encoded_key(r.value);
        return ++seen < 4 * slice;
      };
      WEIR_CHECK(state.each<replica>(visit, {{}, purge_cursor}));
      if (t.empty()) // the cursor passes only records that are gone
        purge_cursor = last;
      if (seen == 0)
        t.remove(health);
      else
        t.must_be_absent<member>(id);
      return {};
    }
    purge_cursor.clear();
    return {};
  }

  // A master's duties.

  void start_scan() {
    scan_wanted = true;
    resume();
  }

  void resume() {
    if (!std::exchange(stepping, true))
      self->send(allocator_impl{self}, atom::start_v);
  }

  /// Returns whether it changed the object.
  result<bool> revise(const records::reader& state, const roster& members, stored<replicated_object>& object) const {
    const bool reassigned = d.cluster->leading && reassign_master(object.value, members);
    if (!reassigned && object.value.master != d.cluster->self)
      return false;
    WEIR_TRY(const auto replicas, replicas_of(state, object.value.id));
    const bool raised = raise_copies(object.value, d.cluster->settings.replication);
    return reallocate(object.value, object.rev, members, replicas) || raised || reassigned;
  }

  status scan_slice() {
    const auto state = d.look();
    WEIR_TRY(const auto members, read_roster(*d.cluster, *state));
    WEIR_TRY(auto objects, state->list<replicated_object>(slice, cursor));
    scanning = objects.size() == slice;
    cursor = scanning ? std::optional{objects.back().value.id} : std::nullopt;
    for (auto& object : objects) {
      WEIR_TRY(const bool changed, revise(*state, members, object));
      if (changed)
        pending.insert(object.value.id);
    }
    return {};
  }

  void step() {
    if (pending.empty() && (scanning || std::exchange(scan_wanted, false)))
      if (const auto scanned = scan_slice(); !scanned) {
        spdlog::error("cannot read the replicated objects: {}", to_string(scanned.error()));
        scanning = false;
      }
    if (pending.empty() || !d.cluster->caught_up) {
      stepping = false;
      return pending.empty() && (scanning || scan_wanted) ? resume() : void();
    }
    const auto rate = d.cluster->settings.repair_rate;
    std::vector<object_id> batch;
    while (!pending.empty() && batch.size() < std::clamp<std::size_t>(rate / 10, 1, max_batch))
      batch.push_back(std::move(pending.extract(pending.begin()).value()));
    auto changes = std::make_shared<std::uint64_t>(0);
    auto build = [this, batch, changes](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto members, read_roster(*d.cluster, newest));
      for (const auto& id : batch) {
        WEIR_TRY(const auto before, newest.find<replicated_object>(id));
        auto after = before;
        WEIR_TRY(const bool changed, after ? revise(newest, members, *after) : false);
        if (changed)
          write_object(before, after->value, t);
      }
      *changes = t.look().events.size();
      return t;
    };
    d.commits.commit(self, build, [this, changes, rate](const status& s) {
      if (!s)
        spdlog::warn("cannot reallocate objects: {}", to_string(s.error()));
      scan_wanted = scan_wanted || !s;
      run_after(self, d.commits.timer, s ? milliseconds{*changes * 1000 / rate} : second_scan_delay,
                [this] { step(); });
    });
  }

  static constexpr const char* name = "pin_allocator";
  allocator_impl::pointer self;
  domain d;
  std::string last_summary;
  std::map<member_id, std::uint64_t> lowest_free; ///< since the member's space last doubled
  std::set<object_id> pending;
  std::optional<object_id> cursor;
  member_id purged;
  std::string purge_cursor;
  bool scanning = false, scan_wanted = false, second_scan_due = false, stepping = false, leader_busy = false;
};

allocator_impl::behavior_type allocator(self_of<allocator_impl, allocator_state> self, domain d) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  const auto start = state.d.look();
  follow_log(self, state.d, start->at(), followed());
  for (const auto& m : start->list<member>().value_or({}))
    caf::anon_send(components_of(*state.d.cluster).monitor, atom::create_v, m.value.id);
  return {
      [](const allocation_request& request) { return text_list{allocate(request)}; },
      log_handler(self, state.d, followed(), [self](const event& e) { self->state.on_event(e); }),
      [self](atom::wake) { self->state.review(); },
      [self](atom::start) { self->state.step(); },
  };
}

} // namespace mastering

pin_allocator_actor spawn_pin_allocator(caf::actor_system& system, domain d) {
  return system.spawn(mastering::allocator, std::move(d));
}

} // namespace weir::cluster
