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
/// A member can get a head before the leader has reported it.
constexpr std::int64_t leader_report_delay_ms = 10'000;
/// The chain makes a head every 30 s. A chain node in the same house still answers when the link is off.
constexpr std::int64_t max_head_gap_ms = 300'000;

} // namespace

unix_ms chain_evidence::time_of(epoch at) const {
  return head == no_epoch || at == no_epoch ? unix_ms{} : unix_ms{head_time.value + (at - head) * epoch_seconds * 1000};
}

chain_evidence evidence_of(const outside_world& world) {
  auto evidence = world.chain ? world.chain->evidence() : chain_evidence{};
  evidence.lacks_seed = world.lacks_seed && *world.lacks_seed;
  return evidence;
}

chain_view::chain_view(const std::shared_ptr<records::record_store>& records, options given)
    : records_{records}, options_{std::move(given)} {
  if (const auto text = records->local_find(seen_head_table, seen_head_key); text && *text)
    saved_ = head_ = records::decode<seen_head>(**text).value_or({});
  recordable_ = read_due_ = head_.height;
}

void chain_view::on_head(epoch height, std::int64_t timestamp) {
  std::unique_lock lock{mutex_};
  const unix_ms time{timestamp * 1000 + options_.head_offset.count()};
  const auto now = options_.wall();
  if (options_.is_simulated && is_connected_)
    simulated_epochs_ += std::max<epoch_delta>(height - head_.height, 0);
  if (!is_live_ || head_.height - head_.of_leader <= epochs_per_day)
    passed_leader_at_ = now;
  // A member that has never heard a leader's report waits for one from its own first head on.
  const auto of_leader = is_follower_ && head_.of_leader != no_epoch ? head_.of_leader
                         : is_live_ || head_.of_leader == no_epoch   ? height
                                                                     : head_.of_leader;
  if (!is_live_ || std::abs(now.value - next_read_due_since_.value) >= grace_period().count()) {
    read_due_ = read_due();
    next_read_due_ = height;
    next_read_due_since_ = now;
  }
  head_ = {height, time, options_.is_simulated ? now : std::min(now, time), of_leader};
  if (!is_connected_ || (!options_.is_simulated && now.value - heard_at_.value > max_head_gap_ms))
    online_since_ = now;
  heard_at_ = now;
  const bool is_first = !std::exchange(is_live_, true);
  is_connected_ = true;
  const bool is_due = is_first || std::abs(now.value - saved_.current_at.value) >= head_save_interval_ms
                      || std::abs(height - saved_.height) >= epochs_per_day;
  lock.unlock();
  if (is_due)
    save();
  if (refuses_writes())
    return;
  lock.lock();
  recordable_ = height;
}

void chain_view::follow_leader(epoch followed) {
  const std::lock_guard lock{mutex_};
  is_follower_ = true;
  head_.of_leader = std::max(head_.of_leader, followed);
}

void chain_view::on_leader_head() {
  const std::lock_guard lock{mutex_};
  leader_heard_at_ = options_.wall();
}

void chain_view::follow_self() {
  const std::lock_guard lock{mutex_};
  leader_heard_at_.reset();
  is_follower_ = false;
  if (is_live_)
    head_.of_leader = std::max(head_.of_leader, head_.height);
}

bool chain_view::refuses_writes() const {
  const auto store = records_.lock();
  return store && !(store->last_commit() && store->last_local_write());
}

void chain_view::on_connection_lost() {
  const std::lock_guard lock{mutex_};
  head_.current_at = current_at();
  is_connected_ = false;
  has_failed_ = true;
}

void chain_view::on_refused_read(epoch head) {
  const std::lock_guard lock{mutex_};
  read_due_ = std::max(read_due_, head);
}

/// One head is sampled in each grace period, so a head becomes due one to two such periods after it has arrived.
epoch chain_view::read_due() const {
  const auto has_waited = [this](unix_ms since) {
    return is_live_ && options_.wall().value - since.value >= grace_period().count();
  };
  if (has_waited(heard_at_))
    return head_.height;
  return has_waited(next_read_due_since_) ? std::max(read_due_, next_read_due_) : read_due_;
}

void chain_view::forget() {
  const std::lock_guard lock{mutex_};
  if (!options_.is_configured)
    head_ = saved_ = {};
}

void chain_view::save() {
  std::unique_lock lock{mutex_};
  const auto store = records_.lock();
  if (!is_live_ || !store)
    return;
  saved_ = {head_.height, head_.time, current_at(), head_.of_leader};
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

chain_evidence chain_view::locked_evidence(bool refuses_writes) const {
  const bool is_old = age() > max_age;
  const bool is_connecting = options_.is_configured && !is_live_ && !has_failed_;
  // The folder of an earlier release has no stored head.
  const bool is_tolerated = is_connecting && (head_.height == no_epoch || age() <= max_provisional_age);
  chain_evidence found{.head = head_.height, .head_time = head_.time, .is_provisional = is_old && is_tolerated};
  const auto behind = [this](bool applies, epoch followed) {
    return applies && followed != no_epoch ? std::max<epoch_delta>(head_.height - followed, 0) : 0;
  };
  const auto unrecorded = behind(refuses_writes, recordable_), unreported = behind(is_follower_, head_.of_leader);
  found.behind = std::max(unrecorded, unreported);
  found.read_due = std::min(read_due(), found.head - found.behind);
  if (is_old && !is_tolerated)
    found.lapse = chain_lapse::old_head;
  else if (unrecorded > epochs_per_day)
    found.lapse = chain_lapse::refused_writes;
  else if (unreported > epochs_per_day && options_.wall().value - passed_leader_at_.value > leader_report_delay_ms)
    found.lapse = chain_lapse::blind_leader;
  return found;
}

chain_evidence chain_view::evidence() const {
  const bool is_refusing = refuses_writes();
  const std::lock_guard lock{mutex_};
  return locked_evidence(is_refusing);
}

epoch chain_view::followed() const {
  const auto found = evidence();
  return found.head - found.behind;
}

bool chain_view::is_current() const {
  const std::lock_guard lock{mutex_};
  const auto found = locked_evidence(false); // refused writes stop a release by themselves
  return is_live_ && !found.is_stale() && (options_.is_simulated || found.behind <= epochs_per_day);
}

bool chain_view::is_receiving_heads() const {
  const std::lock_guard lock{mutex_};
  return is_connected_ && (options_.is_simulated || options_.wall().value - heard_at_.value <= max_head_gap_ms);
}

bool chain_view::knows_present_head() const {
  if (is_receiving_heads())
    return true;
  const std::lock_guard lock{mutex_};
  return leader_heard_at_ && std::abs(options_.wall().value - leader_heard_at_->value) <= max_head_gap_ms;
}

bool chain_view::was_offline_since(unix_ms time) const {
  if (!is_receiving_heads())
    return true;
  const std::lock_guard lock{mutex_};
  // A clock that was set back must not make the outage last.
  return time < online_since_ && online_since_ <= options_.wall();
}

epoch_delta chain_view::simulated_epochs() const {
  const std::lock_guard lock{mutex_};
  return simulated_epochs_;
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
