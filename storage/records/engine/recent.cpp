#include "storage/records/engine/recent.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace weir::records {

namespace {

/// In the ring before key and value.
struct recent_head {
  std::uint64_t written;
  std::uint32_t place_size, value_size, value_slot;
};
constexpr std::uint32_t no_value = ~std::uint32_t{0};
constexpr std::size_t bytes_of_a_line = 512; ///< in the ring, for each line of the table
constexpr int print_shift = 52;

recent_head recent_head_at(const char* from) {
  recent_head head{};
  std::memcpy(&head, from, sizeof head);
  return head;
}

} // namespace

recent_records::recent_records(std::size_t bytes)
    : size_{std::max(bytes, bytes_of_a_line)}, ring_{std::make_unique_for_overwrite<char[]>(size_)},
      lines_(size_ / bytes_of_a_line), line_writes_(lines_.size()), end_{2 * size_} {}

std::size_t recent_records::room_of(slot s) const {
  if (end_ - s.at > size_)
    return 0;
  const auto head = recent_head_at(ring_.get() + s.at % size_);
  return sizeof head + head.place_size + (head.value_size == no_value ? 0 : head.value_size);
}

void recent_records::put(std::string_view place, std::optional<std::string_view> value, revision written,
                         std::uint32_t value_slot) {
  const auto hash = std::hash<std::string_view>{}(place);
  const std::lock_guard guard{lock_};
  auto& last = line_writes_[hash % lines_.size()];
  last = std::max(last, written);
  insert(hash, place, value, written, value_slot);
}

void recent_records::start_caching_reads() {
  const std::lock_guard guard{lock_};
  caches_reads_ = true;
}

void recent_records::put_read(std::string_view place, const raw_record* record, std::uint32_t value_slot,
                              revision state) {
  const auto hash = std::hash<std::string_view>{}(place);
  const std::lock_guard guard{lock_};
  const auto last = line_writes_[hash % lines_.size()];
  if (!caches_reads_ || last > state)
    return;
  if (record != nullptr)
    insert(hash, place, record->value, record->rev, value_slot);
  else
    insert(hash, place, std::nullopt, last, 0);
}

void recent_records::insert(std::uint64_t hash, std::string_view place, std::optional<std::string_view> value,
                            revision written, std::uint32_t value_slot) {
  const std::uint64_t print = hash >> print_shift;
  const auto size = sizeof(recent_head) + place.size() + (value ? value->size() : 0);
  auto& slots = lines_[hash % lines_.size()].slots;
  auto* chosen = std::ranges::find_if(slots, [&](slot s) { return s.print == print; });
  if (chosen == std::end(slots))
    chosen = std::ranges::min_element(slots, [](slot a, slot b) { return a.at < b.at; });
  if (chosen->print != print || room_of(*chosen) < size) {
    *chosen = {0, print}; // what it was is not found any more, also when this one is too large
    if (size > size_ / 4)
      return;
    if (const auto left = size_ - end_ % size_; size > left)
      end_ += left;
    chosen->at = std::exchange(end_, end_ + size);
  }
  const recent_head head{written.value, static_cast<std::uint32_t>(place.size()),
                         value ? static_cast<std::uint32_t>(value->size()) : no_value, value_slot};
  auto* to = ring_.get() + chosen->at % size_;
  std::memcpy(to, &head, sizeof head);
  std::ranges::copy(value.value_or(""), std::ranges::copy(place, to + sizeof head).out);
}

const char* recent_records::locate(std::string_view place) const {
  const std::uint64_t hash = std::hash<std::string_view>{}(place), print = hash >> print_shift;
  const auto& slots = lines_[hash % lines_.size()].slots;
  const auto* known = std::ranges::find_if(slots, [&](slot s) { return s.print == print; });
  if (known == std::end(slots) || room_of(*known) == 0)
    return nullptr;
  const auto* from = ring_.get() + known->at % size_;
  return place == std::string_view{from + sizeof(recent_head), recent_head_at(from).place_size} ? from : nullptr;
}

std::optional<revision> recent_records::last_write(std::string_view place) const {
  const std::lock_guard guard{lock_};
  const auto* from = locate(place);
  return from != nullptr ? std::optional{revision{recent_head_at(from).written}} : std::nullopt;
}

std::optional<recent_records::found> recent_records::find(std::string_view place, revision state) const {
  const std::lock_guard guard{lock_};
  const auto* from = locate(place);
  if (from == nullptr)
    return std::nullopt;
  const auto head = recent_head_at(from);
  from += sizeof head;
  if (head.written > state.value)
    return std::nullopt;
  if (head.value_size == no_value)
    return found{};
  return found{raw_record{{from + head.place_size, head.value_size}, revision{head.written}}, head.value_slot};
}

} // namespace weir::records
