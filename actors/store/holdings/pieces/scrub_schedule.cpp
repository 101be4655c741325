#include "actors/store/holdings/pieces/scrub_schedule.hpp"

#include "actors/support/service/ask.hpp"
#include "messages/support/log.hpp"
#include "storage/commp/kernel.hpp"

#include <charconv>
#include <condition_variable>

namespace weir {

namespace {

constexpr const char* scrub_table = "scrub";
constexpr const char* scrub_cursor_key = "cursor";     // of the scheduled pass, while it is unfinished
constexpr const char* scrub_finished_key = "finished"; // when the last one ended, in milliseconds
constexpr std::uint64_t max_scrub_interval_s = 3650ULL * 86'400;
/// A read of a small block costs a disk as much as one of this size.
constexpr std::uint64_t min_charged_bytes = 16 << 10;

void save_scrub_state(const domain& d, const char* key, std::optional<std::string> value) {
  const records::local_mutation row{scrub_table, key, std::move(value)};
  if (const auto written = d.records().local_write({&row, 1}, records::durability::lazy); !written)
    spdlog::warn("scrub: cannot record its progress: {}", to_string(written.error()));
}

std::string load_scrub_state(const domain& d, const char* key) {
  return d.records().local_find(scrub_table, key).value_or({}).value_or("");
}

} // namespace

task<nothing> scrub_regularly(caf::scheduled_actor* self, domain d, std::uint64_t interval_s, scrub_pass pass) {
  const auto saved = load_scrub_state(d, scrub_finished_key);
  auto finished = d.world.wall();
  if (std::from_chars(saved.data(), saved.data() + saved.size(), finished.value).ec != std::errc{})
    save_scrub_state(d, scrub_finished_key, std::to_string(finished.value));
  const auto interval = static_cast<std::int64_t>(std::min(interval_s, max_scrub_interval_s)) * 1000;
  while (interval != 0) {
    const auto wait = std::clamp<std::int64_t>(finished.value + interval - d.world.wall().value, 0, interval);
    WEIR_AWAIT_CHECK(delay(self, d.commits.timer, std::chrono::milliseconds{wait}));
    WEIR_AWAIT_RESULT(const auto outcome, pass(load_scrub_state(d, scrub_cursor_key)));
    if (*d.stopping) // the next start continues the pass
      break;
    outcome ? spdlog::info("scrub: {}", *outcome) : spdlog::warn("scrub: {}", outcome.error().message);
    finished = d.world.wall();
    save_scrub_state(d, scrub_cursor_key, std::nullopt);
    save_scrub_state(d, scrub_finished_key, std::to_string(finished.value));
  }
  co_return nothing{};
}

void save_scrub_cursor(const domain& d, std::string cursor) {
  save_scrub_state(d, scrub_cursor_key, std::move(cursor));
}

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

result<bool> is_undamaged_piece(const domain& d, const piece_shelf& shelf, const piece& p,
                                const read_observer& on_read) {
  const auto step = std::min<std::uint64_t>(8 * commp::chunk_size, p.file_size()); // what `is_piece` reads at once
  return is_undamaged_piece(
      shelf.path_for(p), p, [&] { return on_read(step); }, piece_keys_of(d));
}

} // namespace weir
