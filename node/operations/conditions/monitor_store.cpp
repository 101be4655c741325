#include "node/operations/conditions/monitor_store.hpp"

#include "storage/records/codec.hpp"

namespace weir::api {

namespace {

constexpr const char* monitor_table = "conditions";
constexpr const char* monitor_key = "state";

std::string without_running_time(const monitor_state& state) {
  return records::encode(monitor_state{state.history, state.alerts});
}

} // namespace

struct monitor_store::pending_row {
  std::atomic<std::shared_ptr<const std::string>> value; ///< null once it is written
  std::atomic<bool> is_scheduled{false};
  std::mutex writing;

  /// Writes the newest value until there is no newer one.
  status write(records::record_store& store) {
    const std::lock_guard lock{writing};
    while (auto next = value.load()) {
      const records::local_mutation row{monitor_table, monitor_key, *next};
      WEIR_CHECK(store.local_write({&row, 1}, records::durability::lazy));
      value.compare_exchange_strong(next, nullptr);
    }
    return {};
  }
};

monitor_state monitor_store::load() {
  pending_ = std::make_shared<pending_row>();
  const auto row = node_.node->commits.records->local_find(monitor_table, monitor_key).value_or({});
  auto state = records::decode<monitor_state>(row.value_or("")).value_or({});
  saved_ = without_running_time(state);
  saved_running_ms_ = state.running.total_ms();
  return state;
}

void monitor_store::set_row(const monitor_state& state) {
  saved_running_ms_ = state.running.total_ms();
  pending_->value = std::make_shared<const std::string>(records::encode(state));
}

void monitor_store::save(const monitor_state& state) {
  constexpr std::int64_t max_unsaved_ms = 600'000;
  const auto stable = without_running_time(state);
  if (std::exchange(saved_, stable) != stable || state.running.total_ms() - saved_running_ms_ >= max_unsaved_ms)
    set_row(state);
  if (!pending_->value.load() || pending_->is_scheduled.exchange(true))
    return;
  node_
      .run_blocking(pool_lane::file,
                    [row = pending_, store = node_.node->commits.records] { return row->write(*store); })
      .then([row = pending_](const result<nothing>&) { row->is_scheduled = false; }); // the next call retries
}

void monitor_store::save_now(const monitor_state& state) {
  set_row(state);
  std::ignore = pending_->write(*node_.node->commits.records); // the last save is then the newest
}

} // namespace weir::api
