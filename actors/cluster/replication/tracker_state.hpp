#pragma once
// The pin tracker makes this member's copies agree with the shared records.
//
// Work waits in lanes, so that one kind cannot hold up another. A lane queues a bounded number of objects. When it
// overflows, and at each start, it reads its table in slices instead. Memory does not grow with the number of objects.
// Survives a restart: the replica records, a local table of the fetches that may have left bytes behind, and the
// position of the scrub.
#include "actors/cluster/replication/allocation.hpp"
#include "actors/cluster/replication/components.hpp"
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
  std::uint32_t idle_seconds = 0, attempts = 0;
  bool changed = false; ///< the object's records changed while it ran
  std::vector<std::function<void()>> afterwards{};
  check_depth depth = check_depth::presence;
  std::vector<commit_done> listeners{}; ///< wait for the outcome of a check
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
  std::int64_t seconds_left = 0;
  std::shared_ptr<copy_checks> checks = std::make_shared<copy_checks>();
};

struct scrub_pass {
  check_depth depth = check_depth::paced_hash; ///< with `presence`, only the pins in a Kubo daemon are checked
  std::string cursor;
  std::uint64_t verified = 0, damaged = 0, unreadable = 0;
  std::function<void(const result<std::string>&)> done;

  result<std::string> outcome() const;
};

/// Delays the reading thread so that it keeps to the rate; 0 is no limit. errc::cancelled after a stop request.
read_observer paced_reads(const std::stop_token& stop, std::uint64_t bytes_per_second);

struct tracker_state {
  explicit tracker_state(tracker_impl::pointer self) : self{self} {}
  tracker_state(const tracker_state&) = delete;
  tracker_state& operator=(const tracker_state&) = delete;
  ~tracker_state();

  // tracker.cpp: what runs when
  void start();
  void adopt_local_pins(list_pins page);
  void on_event(const event& e);
  /// With `now`, a failed fetch does not wait for its back-off.
  void consider(const object_id& id, bool now);
  result<own_records> read(const records::reader& state, const object_id& id) const;
  std::optional<lane_id> lane_for(const object_id& id, const own_records& r, bool now);
  void enqueue(lane_id to, const object_id& id);
  void retry_at(const object_id& id, unix_ms time);
  status scan(lane_id which);
  void wake();
  void dispatch();
  void finish(const object_id& id);
  void arm();
  void tick();

  // tracker_waiters.cpp: acknowledgements
  caf::result<nothing> await(const await_copies& request);
  void verify_for(const replicated_object& object, const member_id& holder, const std::shared_ptr<copy_checks>& checks);
  std::size_t count_verified(const records::reader& state, const stored<replicated_object>& object,
                             const std::vector<member>& holders, const copy_waiter& waiter);
  void answer_waiters(const object_id& id);
  void tick_waiters();

  // tracker_scrub.cpp: passes over all copies
  void start_scrubbing();
  void schedule_scrub(unix_ms finished);
  void schedule_external_pin_check();
  void scrub(const std::shared_ptr<scrub_pass>& pass);

  // tracker_jobs.cpp: the work on one object
  replica_holder_actor holder_of(const object_id& id) const;
  void fetch(const object_id& id, const own_records& r);
  void record_copy(const replicated_object& fetched, const replica_size& size);
  void record_failure(const object_id& id, const error& why);
  void release(const object_id& id, const own_records& r);
  void commit_release(const object_id& id, const std::vector<member_id>& confirmed);
  void delete_bytes(const object_id& id);
  void check(const object_id& id, const own_records& r, const commit_done& done);
  void sync(const object_id& id, check_depth depth, const commit_done& done);
  void postpone(const object_id& id, const error& why);
  result<pin_info> status_of(const records::reader& state, const object_id& id) const;
  void mark_fetching(const object_id& id, bool fetching) const;
  /// The time, but later than `recovered_all` even if the clock has stepped back. A new failure must not count as
  /// recovered, or it would be retried without a pause.
  unix_ms after_recovery() const { return std::max(d.world.wall(), unix_ms{recovered_all.value + 1}); }

  static constexpr const char* name = "pin_tracker";
  tracker_impl::pointer self;
  domain d;
  bool ready = false, woken = false, armed = false;
  std::array<lane, lane_count> lanes{{{16, "pin/"}, {16, "pin/"}, {8, "content/"}, {2, "piece/"}, {8}, {2}}};
  std::map<object_id, job> jobs;
  std::map<object_id, unix_ms> retries;
  unix_ms rescan_at;     ///< for the retries that did not fit; 0: none
  unix_ms recovered_all; ///< earlier failures do not wait for their back-off
  std::multimap<object_id, copy_waiter> waiters;
};

} // namespace weir::cluster::tracking
