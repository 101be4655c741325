#include "actors/store/pieces/transfer_meter.hpp"

#include "messages/support/log.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

/// Deal UUID → `begun_mark`, or empty once the last byte was given.
constexpr const char* completed_table = "completed-transfers";
constexpr const char* begun_mark = "begun";

} // namespace

void transfer_meter::transfer::add_range(std::uint64_t begin, std::uint64_t end) {
  auto next = ranges.upper_bound(begin);
  if (next != ranges.begin() && std::prev(next)->second >= begin)
    --next;
  for (; next != ranges.end() && next->first <= end; next = ranges.erase(next)) {
    begin = std::min(begin, next->first);
    end = std::max(end, next->second);
  }
  ranges[begin] = end;
  ranges_known = ranges_known && ranges.size() <= max_ranges;
  if (!ranges_known)
    ranges.clear();
  reached_end = reached_end || (ranges_known ? begin == 0 && end >= size : gave_last_byte);
}

void transfer_meter::open(const deal& d) {
  auto mark = records_->local_find(completed_table, d.uuid.value);
  transfer t{{d.transfer_size(), d.bytes_served}};
  // The mark is not synced, so the count in the record backs it up. An unreadable mark is taken to be there.
  t.begun = !mark || mark->has_value();
  t.reached_end = t.gave_last_byte = !mark || (mark->has_value() && **mark != begun_mark) || t.served >= t.size;
  t.ranges_known = !t.begun && t.served == 0;
  const std::lock_guard lock{mutex_};
  transfers_.try_emplace(d.uuid, std::move(t));
}

void transfer_meter::close(const deal_uuid& id) {
  std::unique_lock lock{mutex_};
  auto closed = transfers_.extract(id);
  lock.unlock();
  if (closed && closed.mapped().begun) // a mark that stays only wastes its row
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
  } else if (!t.revoked) {
    const bool first = !std::exchange(t.begun, true);
    const bool last = offset + length >= t.size && !std::exchange(t.gave_last_byte, true);
    t.add_range(offset, offset + length);
    if (first || last) {
      const records::local_mutation mark{completed_table, id.value, std::string{t.gave_last_byte ? "" : begun_mark}};
      if (auto written = records_->local_write(std::array{mark}, records::durability::lazy); !written)
        spdlog::warn("The transfer of deal {} was not recorded: {}", id.value, to_string(written.error()));
    }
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
  return found == transfers_.end() ? std::nullopt : std::optional<transfer_progress>{found->second};
}

} // namespace weir
