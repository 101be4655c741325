#include "actors/cluster/replication/allocation_service.hpp"

#include "actors/cluster/pins/pin_requests.hpp"
#include "actors/cluster/replication/phi_detector.hpp"
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/support/subscription.hpp"
#include "storage/support/crash_point.hpp"

#include <set>

#include <caf/send.hpp>

namespace weir::cluster {

namespace mastering {

constexpr std::size_t slice = 256, max_batch = 128, max_pending = 4096, max_unannounced = 65'536;
constexpr std::chrono::minutes component_timeout{1};
constexpr const char* announce_key = "announce";
constexpr const char* lead_key = "lead";
constexpr const char* repair_key = "repair";

service_options allocation_options() {
  using enum event_kind;
  return {.events = {member_joined, member_changed, member_removed, member_seen, member_failed, leader_elected,
                     replica_failed, allocation_changed, allocation_removed},
          .parallel = 3,
          .retries = {.first = std::chrono::seconds{1}, .max = std::chrono::seconds{30}}};
}

class allocation_service : public service {
public:
  allocation_service() : service{allocation_options()} { serve(&allocation_service::on_reports); }

private:
  using rankings = std::map<object_id, std::vector<member_id>>;

  cluster_context& context() const { return *env().cluster; }
  components& parts() const { return components_of(context()); }

  status start(const records::reader& state) override {
    WEIR_TRY(const auto members, state.list<member>());
    for (const auto& m : members)
      caf::anon_send(parts().monitor, atom::create_v, m.value.id);
    mark(announce_key);
    review();
    return {};
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::allocation_changed || e.kind == event_kind::allocation_removed) {
      auto& changes = fact_of(e, "allocations").find(context().self) != std::string_view::npos ? own_ : foreign_;
      changes.ids.size() < max_unannounced ? void(changes.ids.emplace_back(e.subject)) : void(has_gap_ = true);
      return mark(announce_key);
    }
    if (e.kind == event_kind::replica_failed) {
      pending_.size() < max_pending ? void(pending_.emplace(e.subject)) : void(scan_wanted_ = true);
      return mark(repair_key);
    }
    if (e.kind == event_kind::member_joined)
      caf::anon_send(parts().monitor, atom::create_v, e.subject);
    if (e.kind == event_kind::member_removed)
      caf::anon_send(parts().monitor, atom::remove_v, e.subject);
    review();
  }

  task<nothing> on_reports(const request_context& /*c*/, const members_reported& /*q*/) {
    review();
    return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == lead_key)
      return lead();
    const bool announces = key == announce_key;
    const task_promise<nothing> done;
    (announces ? announce() : repair()).then([this, announces, done](const result<nothing>& outcome) {
      if (!outcome) // the pass has dropped its objects, so the next one reads all
        (announces ? has_gap_ : scan_wanted_) = true;
      done(outcome);
    });
    return done.get_task();
  }

  task<nothing> announce() {
    const auto& tracker = parts().tracker;
    if (std::exchange(has_gap_, false))
      WEIR_AWAIT_CHECK(ask(component_timeout, tracker, atom::sync_pins_v));
    if (!own_.ids.empty())
      WEIR_AWAIT_CHECK(ask(component_timeout, tracker, atom::track_v, std::exchange(own_, {})));
    if (!foreign_.ids.empty())
      WEIR_AWAIT_CHECK(ask(component_timeout, tracker, atom::untrack_v, std::exchange(foreign_, {})));
    co_return nothing{};
  }

  /// Starts a scan if something has changed that allocations depend on.
  void review() {
    const auto members = read_roster(context(), *newest());
    if (!members || !context().caught_up || find_candidate(*members, context().self) == nullptr)
      return;
    std::string summary = context().leading ? "leading" : "";
    bool changed = false;
    for (const auto& c : *members) {
      summary += c.member.id + std::to_string(c.first_seen.value);
      const bool is_measured = c.free_bytes != UINT64_MAX; // a member's first heartbeat can precede its metrics
      for (const bool flag : {c.responsive, c.failed, c.member.draining, c.member.core, c.free_bytes == 0, is_measured})
        summary += flag ? '1' : '0';
      for (const auto& tag : c.member.tags)
        summary.append(tag.name).append(tag.value);
      auto& lowest = lowest_free_.try_emplace(c.member.id, c.free_bytes).first->second;
      const bool gained_room = c.free_bytes / 2 > lowest;
      lowest = gained_room ? c.free_bytes : std::min(lowest, c.free_bytes);
      changed = changed || gained_room;
    }
    if (std::exchange(last_summary_, summary) != summary || changed) {
      scan_wanted_ = true;
      mark(repair_key);
    }
    if (context().leading)
      mark(lead_key);
  }

  // The leader's duties.

  task<nothing> lead() {
    bool has_more = false;
    auto build = [&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      has_more = false;
      if (!context().leading)
        return t;
      WEIR_CHECK(judge_members(state, t));
      if (t.empty())
        WEIR_CHECK(expire_pins(state, t));
      if (t.empty())
        WEIR_CHECK(forget_removed_members(state, t));
      has_more = !t.empty() || !purge_cursor_.empty();
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build));
    if (has_more)
      mark(lead_key);
    co_return nothing{};
  }

  status judge_members(const records::reader& state, transaction_builder& t) const {
    const auto reports = components_of(context()).reports();
    const std::chrono::seconds grace{context().settings.failure_grace_s};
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
    WEIR_CHECK(state.each<pin_expiry>([&, time = now()](const stored<pin_expiry>& e) {
      if (static_cast<std::int64_t>(e.value.time) > time.value)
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
      if (std::exchange(purged_, id) != id)
        purge_cursor_.clear();
      std::size_t seen = 0;
      std::string last;
      auto visit = [&](const stored<replica>& r) {
        if (r.value.member == id)
          t.remove(r);
        last = records::table_of<replica>::encoded_key(r.value);
        return ++seen < 4 * slice;
      };
      WEIR_CHECK(state.each<replica>(visit, {{}, purge_cursor_}));
      if (t.empty()) // the cursor passes only records that are gone
        purge_cursor_ = last;
      if (seen == 0)
        t.remove(health);
      else
        t.must_be_absent<member>(id);
      return {};
    }
    purge_cursor_.clear();
    return {};
  }

  // A master's duties.

  /// Returns whether it changed the object.
  result<bool> revise(const records::reader& state, const roster& members, stored<replicated_object>& object,
                      const std::vector<member_id>* ranking = nullptr) const {
    const bool reassigned = context().leading && reassign_master(object.value, members);
    if (!reassigned && object.value.master != context().self)
      return false;
    WEIR_TRY(const auto replicas, replicas_of(state, object.value.id));
    const bool raised = raise_copies(object.value, context().settings.replication);
    return reallocate(object.value, object.rev, members, replicas, false, ranking) || raised || reassigned;
  }

  status scan_slice() {
    const auto state = newest();
    WEIR_TRY(const auto members, read_roster(context(), *state));
    WEIR_TRY(auto objects, state->list<replicated_object>(slice, std::exchange(cursor_, {})));
    if (objects.size() == slice)
      cursor_ = objects.back().value.id;
    for (auto& object : objects) {
      WEIR_TRY(const bool changed, revise(*state, members, object));
      if (changed)
        pending_.insert(object.value.id);
    }
    return {};
  }

  /// Takes pending objects, and returns what the allocator must be asked for those that need a change.
  result<std::vector<allocation_request>> take_batch(std::size_t size) {
    const auto state = newest();
    WEIR_TRY(const auto members, read_roster(context(), *state));
    std::vector<allocation_request> requests;
    for (; !pending_.empty() && size > 0; --size) {
      WEIR_TRY(const auto object, state->find<replicated_object>(pending_.extract(pending_.begin()).value()));
      auto revised = object;
      WEIR_TRY(const bool changes, revised ? revise(*state, members, *revised) : false);
      if (!changes)
        continue;
      WEIR_TRY(const auto replicas, replicas_of(*state, object->value.id));
      requests.push_back(allocation_request_for(object->value, members, replicas));
    }
    return requests;
  }

  result<transaction_builder> write_batch(const records::reader& state, const rankings& batch) const {
    transaction_builder t;
    WEIR_TRY(const auto members, read_roster(context(), state));
    for (const auto& [id, ranking] : batch) {
      WEIR_TRY(const auto before, state.find<replicated_object>(id));
      auto after = before;
      WEIR_TRY(const bool changed, after ? revise(state, members, *after, &ranking) : false);
      if (changed)
        write_object(before, after->value, t);
    }
    return t;
  }

  /// Reads one slice or commits one batch, and keeps to --repair-rate.
  task<nothing> repair() {
    if (!context().caught_up)
      co_return nothing{};
    if (pending_.empty() && !cursor_) {
      if (!std::exchange(scan_wanted_, false))
        co_return nothing{};
      // Pins that were allocated before the change may still be on their way. The scan must see them.
      WEIR_AWAIT_CHECK(env().directory->ask(self(), service_ids::replicated_pins, {}, reconcile_key{}));
      WEIR_AWAIT_CHECK(ask(own_timeout, context().consensus, wait_for_sync{}));
      WEIR_CO_CHECK(scan_slice());
    } else if (pending_.empty()) {
      WEIR_CO_CHECK(scan_slice());
    }
    const auto rate = context().settings.repair_rate;
    WEIR_CO_TRY(const auto requests, take_batch(std::clamp<std::size_t>(rate / 10, 1, max_batch)));
    rankings batch;
    for (const auto& request : requests) {
      WEIR_AWAIT(auto ranking, ask(component_timeout, parts().allocator, request));
      batch[request.id] = std::move(ranking.items);
    }
    std::uint64_t changes = 0;
    WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
      auto t = write_batch(state, batch);
      changes = t ? t->look().events.size() : 0;
      return t;
    }));
    if (changes > 0) {
      crash_point("cluster.reallocated");
      WEIR_AWAIT_CHECK(delay(std::chrono::milliseconds{changes * 1000 / rate}));
    }
    mark(repair_key);
    co_return nothing{};
  }

  tracked_list own_, foreign_; ///< changed objects that the tracker has not got: allocated to this member, or not
  bool has_gap_ = true;        ///< more objects may have changed than those
  std::string last_summary_;
  std::map<member_id, std::uint64_t> lowest_free_; ///< since the member's space last doubled
  std::set<object_id> pending_;
  std::optional<object_id> cursor_; ///< of the scan that is running
  bool scan_wanted_ = false;
  member_id purged_;
  std::string purge_cursor_;
};

} // namespace mastering

std::shared_ptr<service> make_allocation_service() {
  return std::make_shared<mastering::allocation_service>();
}

} // namespace weir::cluster
