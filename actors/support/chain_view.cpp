#include "actors/support/chain_view.hpp"

#include "actors/support/domain.hpp"
#include "messages/support/log.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace weir {

namespace {

constexpr const char* seen_head_table = "chain-view";
constexpr const char* seen_head_key = "head";
constexpr std::int64_t head_save_interval_ms = 600'000;
/// After a longer absence the old head is not trusted even while the node connects.
constexpr std::chrono::milliseconds max_provisional_age = std::chrono::days{5};

} // namespace

unix_ms chain_evidence::time_of(epoch at) const {
  return head == no_epoch || at == no_epoch ? unix_ms{} : unix_ms{head_time.value + (at - head) * epoch_seconds * 1000};
}

chain_evidence evidence_of(const outside_world& world) {
  return world.chain ? world.chain->evidence() : chain_evidence{};
}

chain_view::chain_view(const std::shared_ptr<records::record_store>& records, options given)
    : records_{records}, options_{std::move(given)} {
  if (const auto text = records->local_find(seen_head_table, seen_head_key); text && *text)
    saved_ = head_ = records::decode<seen_head>(**text).value_or({});
}

void chain_view::on_head(epoch height, std::int64_t timestamp) {
  std::unique_lock lock{mutex_};
  const unix_ms time{timestamp * 1000 + options_.head_offset.count()};
  const auto now = options_.wall();
  head_ = {height, time, options_.is_simulated ? now : std::min(now, time)};
  const bool is_first = !std::exchange(is_live_, true);
  is_connected_ = true;
  const bool is_due = is_first || std::abs(now.value - saved_.current_at.value) >= head_save_interval_ms
                      || std::abs(height - saved_.height) >= epochs_per_day;
  lock.unlock();
  if (is_due)
    save();
}

void chain_view::on_connection_lost() {
  const std::lock_guard lock{mutex_};
  head_.current_at = current_at();
  is_connected_ = false;
  has_failed_ = true;
}

void chain_view::save() {
  std::unique_lock lock{mutex_};
  const auto store = records_.lock();
  if (!is_live_ || !store)
    return;
  saved_ = {head_.height, head_.time, current_at()};
  const records::local_mutation row{seen_head_table, seen_head_key, records::encode(saved_)};
  lock.unlock();
  if (const auto written = store->local_write({&row, 1}, records::durability::lazy); !written)
    spdlog::debug("Cannot store the chain's head: {}", to_string(written.error()));
}

unix_ms chain_view::current_at() const {
  return options_.is_simulated && is_connected_ ? options_.wall() : head_.current_at;
}

std::chrono::milliseconds chain_view::age() const {
  // A head from the future was seen with another clock, so it is no evidence either.
  return std::chrono::milliseconds{std::abs(options_.wall().value - current_at().value)};
}

chain_evidence chain_view::evidence() const {
  const std::lock_guard lock{mutex_};
  const bool is_old = age() > max_age;
  const bool is_connecting = options_.is_configured && !is_live_ && !has_failed_;
  // The folder of an earlier release has no stored head.
  const bool is_tolerated = is_connecting && (head_.height == no_epoch || age() <= max_provisional_age);
  return {head_.height, head_.time, is_old && !is_tolerated, is_old && is_tolerated};
}

bool chain_view::is_current() const {
  const std::lock_guard lock{mutex_};
  return is_live_ && age() <= max_age;
}

std::optional<unix_ms> chain_view::live_time() const {
  const std::lock_guard lock{mutex_};
  return is_live_ ? std::optional{head_.time} : std::nullopt;
}

bool chain_view::has_chain() const {
  const std::lock_guard lock{mutex_};
  return options_.is_configured || head_.height != no_epoch;
}

unix_ms chain_view::stale_at() const {
  const std::lock_guard lock{mutex_};
  return unix_ms{current_at().value + max_age.count() + 1};
}

std::chrono::milliseconds chain_view::grace_period() const {
  return options_.is_simulated ? std::chrono::seconds{10} : std::chrono::seconds{30 * 60};
}

bool domain::is_chain_current() const {
  return clock->now() != no_epoch && (!world.chain || world.chain->is_current());
}

std::optional<unix_ms> domain::chain_time() const {
  return world.chain ? world.chain->live_time() : std::nullopt;
}

bool domain::has_chain() const {
  return world.chain && world.chain->has_chain();
}

} // namespace weir
