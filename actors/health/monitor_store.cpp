#include "actors/health/monitor_store.hpp"

#include "storage/records/codec.hpp"

#include <mutex>

namespace weir::health {

namespace {

constexpr const char* monitor_table = "conditions";
constexpr const char* monitor_key = "state";
constexpr const char* arrivals_table = "arrivals";

std::string without_running_time(const monitor_state& state) {
  return records::encode(monitor_state{state.history, state.alerts, state.notifications})
         + std::to_string(state.chain.offline_since().value) + " " + std::to_string(state.days.counted());
}

} // namespace

struct monitor_store::pending_rows {
  using row_map = std::map<std::pair<std::string, std::string>, std::optional<std::string>>;

  void put(const char* table, const std::string& key, std::optional<std::string> value) {
    const std::lock_guard lock{changing};
    rows[{table, key}] = std::move(value);
  }

  bool empty() {
    const std::lock_guard lock{changing};
    return rows.empty();
  }

  row_map take() {
    const std::lock_guard lock{changing};
    return std::exchange(rows, {});
  }

  /// Writes until no row is left. After an error the rows stay, unless newer values have replaced them.
  status write(records::record_store& store) {
    const std::lock_guard order{writing};
    for (auto taken = take(); !taken.empty(); taken = take()) {
      std::vector<records::local_mutation> batch;
      batch.reserve(taken.size());
      for (const auto& [place, value] : taken)
        batch.push_back({place.first, place.second, value});
      if (auto written = store.local_write(batch, records::durability::lazy); !written) {
        const std::lock_guard lock{changing};
        rows.merge(taken);
        return written;
      }
    }
    return {};
  }

  row_map rows;
  std::mutex changing, writing;
};

monitor_store::monitor_store(service& owner) : owner_{owner}, pending_{std::make_shared<pending_rows>()} {}

monitor_state monitor_store::load() {
  const auto row = owner_.env().records().local_find(monitor_table, monitor_key).value_or({});
  auto state = records::decode<monitor_state>(row.value_or("")).value_or({});
  saved_ = without_running_time(state);
  saved_running_ms_ = state.running.total_ms();
  return state;
}

arrival_records monitor_store::load_arrivals() const {
  arrival_records all;
  std::ignore = owner_.env().records().local_scan(arrivals_table, {}, [&all](auto key, auto value) {
    if (auto record = records::decode<arrival_record>(value))
      all.emplace(key, *std::move(record));
    return true;
  });
  return all;
}

void monitor_store::add_state(const monitor_state& state) {
  saved_running_ms_ = state.running.total_ms();
  pending_->put(monitor_table, monitor_key, records::encode(state));
}

void monitor_store::add_arrivals(const arrival_changes& arrivals) {
  for (const auto& [key, record] : arrivals)
    pending_->put(arrivals_table, key, record ? std::optional{records::encode(*record)} : std::nullopt);
}

void monitor_store::save(const monitor_state& state, const arrival_changes& arrivals) {
  constexpr std::int64_t max_unsaved_ms = 600'000;
  const auto stable = without_running_time(state);
  if (std::exchange(saved_, stable) != stable || state.running.total_ms() - saved_running_ms_ >= max_unsaved_ms)
    add_state(state);
  add_arrivals(arrivals);
  if (pending_->empty() || std::exchange(is_writing_, true))
    return;
  const auto write = [rows = pending_, store = owner_.env().commits.records] { return rows->write(*store); };
  owner_.run_blocking(pool_lane::file, write).then([this](const result<nothing>&) {
    is_writing_ = false; // after an error, the next call retries
  });
}

void monitor_store::save_now(const monitor_state& state, const arrival_changes& arrivals) {
  add_state(state);
  add_arrivals(arrivals);
  std::ignore = pending_->write(owner_.env().records()); // the last save is then the newest
}

} // namespace weir::health
