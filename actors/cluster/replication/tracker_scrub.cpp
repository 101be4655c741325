// Scrubbing: passes over this member's copies, one copy at a time. A copy that fails is recorded as lost, which makes
// the tracker fetch it again.
#include "actors/cluster/replication/tracker_state.hpp"
#include "messages/support/log.hpp"

#include <charconv>
#include <condition_variable>

namespace weir::cluster::tracking {

constexpr const char* scrub_table = "scrub";
constexpr const char* scrub_cursor_key = "cursor";     // of the scheduled pass, while it is unfinished
constexpr const char* scrub_finished_key = "finished"; // when the last one ended, in milliseconds
constexpr std::uint64_t max_scrub_interval_s = 3650ULL * 86'400;
constexpr std::size_t scrub_slice = 256;
constexpr std::chrono::milliseconds scrub_pause{10};
/// A daemon's garbage collection deletes an unpinned DAG, and listing a pin is cheap.
constexpr std::chrono::minutes external_pin_check_interval{1};
/// A read of a small block costs a disk as much as one of this size.
constexpr std::uint64_t min_charged_bytes = 16 << 10;

read_observer paced_reads(const std::stop_token& stop, std::uint64_t bytes_per_second) {
  using clock = std::chrono::steady_clock;
  return [stop, bytes_per_second, due = std::make_shared<clock::time_point>(clock::now())](std::uint64_t bytes) {
    if (bytes_per_second != 0) {
      const std::chrono::microseconds cost{std::max(bytes, min_charged_bytes) * 1'000'000 / bytes_per_second};
      *due = std::max(*due + cost, clock::now());
      std::mutex mutex;
      std::unique_lock lock{mutex};
      std::condition_variable_any{}.wait_until(lock, stop, *due, [] { return false; });
    }
    return stop.stop_requested() ? status{fail(errc::cancelled, "The verification was stopped.")} : status{};
  };
}

void save_scrub_state(const domain& d, const char* key, std::optional<std::string> value) {
  const records::local_mutation row{scrub_table, key, std::move(value)};
  if (const auto written = d.records().local_write({&row, 1}, records::durability::lazy); !written)
    spdlog::warn("scrub: cannot record its progress: {}", to_string(written.error()));
}

result<std::string> scrub_pass::outcome() const {
  const auto text = "Verified " + std::to_string(verified) + " copies.";
  if (damaged + unreadable == 0)
    return text;
  return fail(errc::corrupt, text + " " + std::to_string(damaged) + " were damaged and are fetched again, and "
                                 + std::to_string(unreadable) + " could not be read.");
}

void tracker_state::start_scrubbing() {
  const auto saved = d.records().local_find(scrub_table, scrub_finished_key).value_or({}).value_or("");
  auto finished = d.world.wall();
  if (std::from_chars(saved.data(), saved.data() + saved.size(), finished.value).ec != std::errc{})
    save_scrub_state(d, scrub_finished_key, std::to_string(finished.value));
  schedule_scrub(std::min(finished, d.world.wall()));
  if (components_of(*d.cluster).kubo)
    schedule_external_pin_check();
}

void tracker_state::schedule_scrub(unix_ms finished) {
  const auto interval =
      static_cast<std::int64_t>(std::min(d.cluster->settings.scrub_interval_s, max_scrub_interval_s)) * 1000;
  if (interval == 0)
    return;
  const std::chrono::milliseconds wait{std::max<std::int64_t>(finished.value + interval - d.world.wall().value, 0)};
  run_after(self, d.commits.timer, wait, [this] {
    const auto pass = std::make_shared<scrub_pass>();
    pass->cursor = d.records().local_find(scrub_table, scrub_cursor_key).value_or({}).value_or("");
    pass->done = [this](const result<std::string>& outcome) {
      outcome ? spdlog::info("scrub: {}", *outcome) : spdlog::warn("scrub: {}", outcome.error().message);
      const auto now = d.world.wall();
      save_scrub_state(d, scrub_cursor_key, std::nullopt);
      save_scrub_state(d, scrub_finished_key, std::to_string(now.value));
      schedule_scrub(now);
    };
    scrub(pass);
  });
}

void tracker_state::schedule_external_pin_check() {
  run_after(self, d.commits.timer, external_pin_check_interval, [this] {
    const auto pass = std::make_shared<scrub_pass>();
    pass->depth = check_depth::presence;
    pass->done = [this](const result<std::string>&) { schedule_external_pin_check(); };
    scrub(pass);
  });
}

void tracker_state::scrub(const std::shared_ptr<scrub_pass>& pass) {
  const auto state = d.look();
  std::optional<object_id> next;
  std::size_t seen = 0;
  auto visit = [&](const stored<replica>& copy) {
    pass->cursor = records::table_of<replica>::encoded_key(copy.value);
    if (copy.value.member == d.cluster->self && copy.value.state == replica_state::held)
      if (const auto object = state->get<replicated_object>(copy.value.object);
          object && (pass->depth != check_depth::presence || object->value.pin.external))
        next = copy.value.object;
    return ++seen < scrub_slice && !next;
  };
  const auto after = pass->cursor;
  if (const auto scanned = state->each<replica>(visit, {{}, after}); !scanned)
    return pass->done(scanned.error());
  if (seen == 0)
    return pass->done(pass->outcome());
  auto resume = [this, pass] {
    if (pass->depth == check_depth::paced_hash)
      save_scrub_state(d, scrub_cursor_key, pass->cursor);
    run_after(self, d.commits.timer, pass->depth == check_depth::hash ? std::chrono::milliseconds{0} : scrub_pause,
              [this, pass] { scrub(pass); });
  };
  if (!next)
    return resume();
  sync(*next, pass->depth, [this, pass, id = *next, resume](const status& outcome) {
    const auto copy = d.look()->get<replica>({id, d.cluster->self});
    if (outcome)
      ++pass->verified;
    else if (copy && copy->value.state == replica_state::failed)
      ++pass->damaged;
    else if (outcome.error().code != errc::not_found && outcome.error().code != errc::cancelled)
      ++pass->unreadable; // otherwise it was released, or a more urgent verification has taken over
    resume();
  });
}

} // namespace weir::cluster::tracking
