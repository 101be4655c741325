#include "actors/checks/transfer_meter.hpp"

#include "messages/support/log.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

constexpr const char* completed_table = "completed-transfers"; ///< deal UUID → empty

} // namespace

void transfer_meter::open(const deal& d) {
  auto mark = records_->local_find(completed_table, d.uuid.value);
  const auto size = d.padded_size / 128 * 127;
  // The mark is not synced, so the count in the record backs it up. An unreadable mark is taken to be there.
  bool reached_end = !mark || mark->has_value() || d.bytes_served >= size;
  const std::lock_guard lock{mutex_};
  transfers_.try_emplace(d.uuid, transfer_progress{size, d.bytes_served, reached_end, false});
}

void transfer_meter::close(const deal_uuid& id) {
  std::unique_lock lock{mutex_};
  auto closed = transfers_.extract(id);
  lock.unlock();
  if (closed && closed.mapped().reached_end) // a mark that stays only wastes its row
    (void)records_->local_write(std::array{records::local_mutation{completed_table, id.value, std::nullopt}},
                                records::durability::lazy);
}

bool transfer_meter::report(const deal_uuid& id, std::uint64_t offset, std::uint64_t length, bool sent) {
  const std::lock_guard lock{mutex_};
  auto found = transfers_.find(id);
  if (found == transfers_.end())
    return true;
  auto& t = found->second;
  if (sent) {
    t.served += length;
  } else if (!t.revoked && offset + length >= t.size && !std::exchange(t.reached_end, true)) {
    auto written = records_->local_write(std::array{records::local_mutation{completed_table, id.value, std::string{}}},
                                         records::durability::lazy);
    if (!written)
      spdlog::warn("The end of the transfer of deal {} was not recorded: {}", id.value, to_string(written.error()));
  }
  return !t.revoked;
}

bool transfer_meter::revoke(const deal_uuid& id, std::uint64_t served) {
  const std::lock_guard lock{mutex_};
  auto found = transfers_.find(id);
  if (found == transfers_.end() || found->second.reached_end || found->second.served != served)
    return false;
  found->second.revoked = true;
  return true;
}

void transfer_meter::reinstate(const deal_uuid& id) {
  const std::lock_guard lock{mutex_};
  if (auto found = transfers_.find(id); found != transfers_.end())
    found->second.revoked = false;
}

std::optional<transfer_progress> transfer_meter::progress(const deal_uuid& id) const {
  const std::lock_guard lock{mutex_};
  auto found = transfers_.find(id);
  return found == transfers_.end() ? std::nullopt : std::optional{found->second};
}

/// The link can do at least what was seen, so the estimate rises at once and falls slowly.
void transfer_meter::add_rate(std::uint64_t rate) {
  const std::lock_guard lock{mutex_};
  rate_ = std::max({rate, rate_ - rate_ / 10 + rate / 10, min_rate});
}

status transfer_meter::admit(std::uint64_t bytes, epoch_delta start_delay) const {
  const std::lock_guard lock{mutex_};
  std::uint64_t outstanding = 0;
  for (const auto& [id, t] : transfers_)
    if (!t.reached_end && !t.revoked)
      outstanding += t.size - std::min(t.served, t.size);
  const auto seconds = static_cast<std::uint64_t>(std::max<epoch_delta>(start_delay, 0) * epoch_seconds / 2);
  const auto capacity = (rate_ == 0 ? assumed_rate : rate_) * seconds;
  if (outstanding == 0 || outstanding + bytes <= capacity)
    return {};
  return fail(errc::overloaded,
              "The deals wait for open transfers: at this node's upload rate, more transfers would not finish in time.",
              std::to_string(outstanding + bytes), std::to_string(capacity));
}

} // namespace weir
