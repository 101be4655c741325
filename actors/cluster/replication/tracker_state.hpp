#pragma once
// The pin tracker makes this member's copies agree with the shared records.
//
// Work waits in lanes, so that one kind cannot hold up another. A lane queues a bounded number of objects. When it
// overflows, and at each start, it reads its table in slices instead. Memory does not grow with the number of objects.
// Survives a restart: the replica records, a local table of the fetches that may have left bytes behind, and the
// position of the scrub.
#include "actors/cluster/replication/due_timer.hpp"
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/store/holdings/pieces/scrub_schedule.hpp"
#include "actors/support/release_permit.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/subscription.hpp"

#include <deque>
#include <set>
#include <unordered_set>

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::cluster::tracking {

using tracker_impl =
    pin_tracker_actor::extend<follows_log, caf::reacts_to<atom::wake>, caf::replies_to<peer_request>::with<peer_reply>>;

inline constexpr const char* fetching_table = "replica-fetches"; // object id → nothing

enum lane_id : std::uint8_t {
  search_lane, ///< pins that no member has had yet, which may not exist at all
  pin_lane,
  content_lane,
  piece_lane,
  release_lane,
  check_lane,
  lane_count
};

struct lane {
  std::size_t max_running = 0;
  const char* prefix = ""; ///< of the objects that it scans; empty for a lane that scans the replica records
  std::size_t running = 0;
  std::deque<object_id> queue{};
  std::unordered_set<std::string_view> queued{}; ///< views of `queue`
  bool newest_next = false; ///< it takes from both ends in turn, so a backlog does not hold up a new pin
  bool scanning = false, scan_wanted = true;
  std::string cursor{};
};

enum class check_depth : std::uint8_t {
  presence,
  hash,
  paced_hash, ///< at --scrub-rate; it gives way to any other check of the same copy
};

struct job {
  lane_id lane = search_lane;
  std::stop_source stop{};
  std::shared_ptr<std::atomic<std::uint64_t>> progress = std::make_shared<std::atomic<std::uint64_t>>(0);
  std::uint64_t seen_progress = 0;
  std::uint32_t attempts = 0;
  bool stalled = false; ///< it made no progress during its last timeout, when no other fetch was waiting
  bool changed = false; ///< the object's records changed while it ran
  check_depth depth = check_depth::presence;
  std::vector<task_promise<nothing>> listeners{}; ///< get its outcome
};

struct own_records {
  std::optional<stored<replicated_object>> object;
  std::optional<stored<replica>> copy;
  bool allocated = false;
};

/// The verifications that one waiter has requested.
struct copy_checks {
  std::set<member_id> asked, verified;
  bool retry = false; ///< a holder did not count, and no event may follow
};

struct copy_waiter {
  std::uint32_t copies = 0;
  caf::typed_response_promise<nothing> promise;
  due_timer::time_point deadline;
  std::shared_ptr<copy_checks> checks = std::make_shared<copy_checks>();
};

struct tracker_state {
  explicit tracker_state(tracker_impl::pointer self) : self{self} {}
  tracker_state(const tracker_state&) = delete;
  tracker_state& operator=(const tracker_state&) = delete;
  ~tracker_state();

  // tracker.cpp: what runs when
  task<nothing> start();
  task<nothing> adopt_local_pins();
  void on_event(const event& e);
  /// With `now`, a failed fetch does not wait for its back-off.
  void consider(const object_id& id, bool now);
  result<own_records> read(const records::reader& state, const object_id& id) const;
  std::optional<lane_id> lane_for(const object_id& id, const own_records& r, bool now);
  void enqueue(lane_id to, const object_id& id);
  void retry_after(const object_id& id, std::chrono::milliseconds delay);
  void on_retry(const object_id& id);
  status scan(lane_id which);
  void wake();
  void dispatch();
  job& add_job(lane_id which, const object_id& id);
  /// Ends the job with the task. After an error outside the check lane, it ends later and starts again.
  void finish_after(const object_id& id, task<nothing> work);
  void finish(const object_id& id, const result<nothing>& outcome);
  void watch_progress(const object_id& id, job& j);
  void check_progress(const object_id& id);

  // tracker_waiters.cpp: acknowledgements
  caf::result<nothing> await(const await_copies& request);
  std::size_t count_verified(const records::reader& state, const stored<replicated_object>& object,
                             const std::vector<member>& holders, const copy_waiter& waiter);
  void answer_waiters(const object_id& id);
  void retry_waiter(const object_id& id, copy_checks& checks);
  void on_waiter_due(const object_id& id);
  void hasten_first_copies();

  // tracker_scrub.cpp: passes over all copies
  task<nothing> scrub_regularly();
  task<nothing> check_external_pins_regularly();
  /// Returns a summary. With `presence`, only the pins in a Kubo daemon are checked.
  task<std::string> scrub(check_depth depth, std::string cursor = {});

  // tracker_jobs.cpp: the work on one object
  replica_holder_actor holder_of(const object_id& id) const;
  task<nothing> fetch(replicated_object object, std::uint32_t attempts);
  task<nothing> fetch_and_record(const replicated_object& object);
  task<nothing> detach(const object_id& batch, const std::vector<content_id>& contents, const status& own_copy) const;
  task<nothing> record_failure(object_id id, error why);
  task<nothing> release(object_id id, own_records r);
  task<nothing> delete_bytes(release_permit permit, const object_id& id);
  task<nothing> check(object_id id, own_records r);
  task<nothing> sync(object_id id, check_depth depth);
  result<pin_info> status_of(const records::reader& state, const object_id& id) const;
  void mark_fetching(const object_id& id, bool fetching) const;
  task<nothing> commit(build_transaction build, commit_options options = {}) const;
  task<nothing> delay(std::chrono::milliseconds time) const { return weir::delay(self, d.commits.timer, time); }
  /// The time, but later than `recovered_all` even if the clock has stepped back. A new failure must not count as
  /// recovered, or it would be retried without a pause.
  unix_ms after_recovery() const { return std::max(d.world.wall(), unix_ms{recovered_all.value + 1}); }

  static constexpr const char* name = "pin_tracker";
  tracker_impl::pointer self;
  domain d;
  bool ready = false, woken = false;
  std::array<lane, lane_count> lanes{{{16, "pin/"}, {16, "pin/"}, {8, "content/"}, {2, "piece/"}, {8}, {2}}};
  std::map<object_id, job> jobs;
  unix_ms recovered_all; ///< earlier failures do not wait for their back-off
  std::multimap<object_id, copy_waiter> waiters;
  /// The empty id stands for the retries that did not fit.
  due_timer retries{self, &d.commits.timer, [this](const object_id& id) { on_retry(id); }};
  due_timer stall_timeouts{self, &d.commits.timer, [this](const object_id& id) { check_progress(id); }};
  due_timer waiter_timeouts{self, &d.commits.timer, [this](const object_id& id) { on_waiter_due(id); }};
};

} // namespace weir::cluster::tracking
