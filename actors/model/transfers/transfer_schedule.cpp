#include "actors/model/transfers/transfer_schedule.hpp"

#include <algorithm>

namespace weir {

namespace {

struct transfer_times {
  std::chrono::seconds short_time; ///< transfers that together take no longer than this start at once
  std::chrono::seconds lead;       ///< the next one starts this long before the end of the last
  std::chrono::seconds idle_after; ///< without a byte, after which it no longer holds the link
};

/// A provider needs up to a minute to begin a download.
constexpr transfer_times download_times{std::chrono::minutes{10}, std::chrono::minutes{1}, std::chrono::minutes{2}};
constexpr transfer_times upload_times{std::chrono::seconds{5}, std::chrono::seconds{2}, std::chrono::seconds{10}};
/// An idle transfer may resume, so it is planned for until then.
constexpr std::chrono::hours planned_idle_time{1};
/// Short transfers delay the others by at most this much for each turn.
constexpr std::chrono::minutes max_overtaking_time{30};
/// The rate that is shown is the average over this time.
constexpr std::chrono::seconds shown_rate_time{20};
/// A smaller transfer can fit into the sockets' buffers, so its time says nothing about the link.
constexpr std::uint64_t min_timed_size = 8 << 20;

const transfer_times& times_of(transfer_kind kind) {
  return kind == transfer_kind::upload ? upload_times : download_times;
}

} // namespace

void transfer_schedule::request(const std::string& key, const transfer_demand& demand) {
  if (!running_.contains(key))
    waiting_[key] = demand;
}

void transfer_schedule::add_running(const std::string& key, const transfer_demand& demand, std::uint64_t sent) {
  const auto left = demand.size - std::min(sent, demand.size);
  running_.try_emplace(key, transfer{demand, 1, sent, left, is_short(demand), 0, time_, time_});
}

void transfer_schedule::set_progress(const std::string& key, std::uint64_t sent, bool is_complete) {
  const auto found = running_.find(key);
  if (found == running_.end())
    return;
  auto& t = found->second;
  if (sent > t.sent) {
    sent_ += sent - t.sent;
    t.moved += sent - t.sent;
    t.sent = sent;
    t.moved_at = time_;
  }
  // Curio starts a failed download again from its first byte.
  t.left = is_complete || t.demand.size == 0 ? 0 : t.demand.size - t.sent % t.demand.size;
}

void transfer_schedule::remove(const std::string& key) {
  waiting_.erase(key);
  const auto ended = running_.extract(key);
  if (!ended || ended.mapped().moved == 0 || !reaches_full_rate(ended.mapped()))
    return;
  const auto& t = ended.mapped();
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time_ - t.started_at).count() + 2; // the clock lags
  link_.on_transfer_finished(t.moved >= min_timed_size && t.left == 0 ? t.moved / static_cast<std::uint64_t>(seconds)
                                                                      : 0);
}

std::uint32_t transfer_schedule::granted(const std::string& key) const {
  const auto found = running_.find(key);
  return found == running_.end() ? 0 : found->second.granted;
}

bool transfer_schedule::is_idle(const std::string& key) const {
  const auto found = running_.find(key);
  return found != running_.end() && is_idle(found->second);
}

bool transfer_schedule::is_busy() const {
  return std::ranges::any_of(running_, [this](const auto& entry) { return !is_idle(entry.second); });
}

transfer_backlog transfer_schedule::backlog() const {
  transfer_backlog sum{.rate = current_rate()};
  for (const auto& [key, t] : running_) {
    sum.bytes_left += t.left + t.demand.size * (t.demand.count - t.granted);
    sum.running += t.granted;
    sum.waiting += t.demand.count - t.granted;
  }
  for (const auto& [key, demand] : waiting_) {
    sum.bytes_left += demand.size * demand.count;
    sum.waiting += demand.count;
  }
  return sum;
}

std::uint64_t transfer_schedule::current_rate() const {
  if (recent_.size() < 2 || !is_busy())
    return 0;
  const auto& first = recent_.front();
  return (sent_ - first.sent) * 1000 / static_cast<std::uint64_t>((time_ - first.time).count());
}

std::uint64_t transfer_schedule::bytes_in(std::chrono::seconds time) const {
  return link_.planning_rate() * static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 0));
}

bool transfer_schedule::is_idle(const transfer& t) const {
  return time_ - t.moved_at >= times_of(t.demand.kind).idle_after;
}

bool transfer_schedule::holds_link(const transfer& t) const {
  return t.left != 0 && !is_idle(t);
}

bool transfer_schedule::is_short(const transfer_demand& demand) const {
  return demand.size * demand.count <= bytes_in(times_of(demand.kind).short_time);
}

bool transfer_schedule::reaches_full_rate(const transfer& t) const {
  return t.demand.size > bytes_in(upload_times.short_time);
}

std::uint64_t transfer_schedule::short_room(transfer_kind kind) const {
  auto room = bytes_in(times_of(kind).short_time);
  for (const auto& [key, t] : running_)
    if (t.is_short && t.demand.kind == kind && holds_link(t))
      room -= std::min(room, t.left);
  return room;
}

bool transfer_schedule::has_slot(const transfer_demand& demand) const {
  std::vector<std::uint64_t> holders;
  for (const auto& [key, t] : running_)
    if (holds_link(t))
      holders.push_back(t.left);
  const auto ending = bytes_in(times_of(demand.kind).lead) / std::max<std::size_t>(holders.size(), 1);
  const auto count =
      static_cast<std::size_t>(std::ranges::count_if(holders, [ending](std::uint64_t left) { return left > ending; }));
  return count < link_.width() && keeps_time_limits(demand, link_.is_probing() && count + 1 == link_.width());
}

/// Assumes that the link is no faster than it is known to be, and that the transfers share it equally. One that is late
/// in any case may have one other beside it, because its provider may be what is slow.
bool transfer_schedule::keeps_time_limits(const transfer_demand& demand, bool is_probe) const {
  struct planned {
    std::uint64_t left, capacity;
  };
  const auto capacity_of = [&](const transfer_demand& d, std::chrono::milliseconds used) {
    const auto limit = is_probe && d.kind == transfer_kind::download ? d.time_limit * 7 / 4 : d.time_limit;
    return bytes_in(limit - std::chrono::floor<std::chrono::seconds>(used));
  };
  std::vector<planned> others;
  for (const auto& [key, t] : running_)
    if (holds_link(t) || (t.left != 0 && t.demand.kind == demand.kind && time_ - t.moved_at < planned_idle_time))
      others.push_back({t.left, capacity_of(t.demand, time_ - t.started_at)});
  const auto sent_until_end = [&others](std::uint64_t left) {
    std::uint64_t sum = 0;
    for (const auto& other : others)
      sum += std::min(other.left, left);
    return sum;
  };
  const auto is_harmless = [&others](std::uint64_t before, std::uint64_t after, std::uint64_t capacity) {
    return after <= capacity || (before > capacity && others.size() < 2);
  };
  return others.empty()
         || (is_harmless(demand.size, demand.size + sent_until_end(demand.size), capacity_of(demand, {}))
             && std::ranges::all_of(others, [&](const planned& t) {
                  const auto before = sent_until_end(t.left);
                  return is_harmless(before, before + std::min(t.left, demand.size), t.capacity);
                }));
}

std::string transfer_schedule::start(waiting_map::iterator waiting, bool is_whole) {
  auto entry = waiting_.extract(waiting);
  const auto& demand = entry.mapped();
  const auto count = is_whole ? demand.count : 1;
  running_[entry.key()] = {demand, count, 0, demand.size * count, is_whole, 0, time_, time_};
  return std::move(entry.key());
}

std::string transfer_schedule::start_next(bool is_disk_short) {
  const auto upload_room = short_room(transfer_kind::upload), download_room = short_room(transfer_kind::download);
  const auto none = waiting_.end();
  auto first = none, first_short = none;
  for (auto at = waiting_.begin(); at != none; ++at) {
    const auto& demand = at->second;
    if (first == none || goes_before(demand.rank, first->second.rank, is_disk_short))
      first = at;
    if (demand.size * demand.count <= (demand.kind == transfer_kind::upload ? upload_room : download_room)
        && (first_short == none || goes_before(demand.rank, first_short->second.rank, is_disk_short)))
      first_short = at;
  }
  if (first == none)
    return {};
  if (first != first_short && has_slot(first->second)) {
    overtaken_ = 0;
    return start(first, false);
  }
  if (first_short == none)
    return {};
  const auto is_long_holder = [this](const auto& entry) { return !entry.second.is_short && holds_link(entry.second); };
  if (first == first_short && std::ranges::none_of(running_, is_long_holder)) {
    overtaken_ = 0;
    return start(first, true);
  }
  if (overtaken_ >= bytes_in(max_overtaking_time))
    return {};
  overtaken_ += first_short->second.size * first_short->second.count;
  return start(first_short, true);
}

std::vector<std::string> transfer_schedule::advance(bool is_disk_short) {
  link_observation seen{.time = time_, .sent = sent_, .has_waiting = !waiting_.empty()};
  for (const auto& [key, t] : running_) {
    if (t.moved != 0 && !is_idle(t)) {
      ++seen.moving;
      seen.has_long = seen.has_long || reaches_full_rate(t);
    }
  }
  link_.observe(seen);
  if (recent_.empty() || time_ - recent_.back().time >= std::chrono::seconds{1})
    recent_.push_back(seen);
  // The time before the first byte does not count.
  while (time_ - recent_.front().time > shown_rate_time || (recent_.size() > 1 && recent_[1].sent == recent_[0].sent))
    recent_.pop_front();
  std::vector<std::string> started;
  for (auto key = start_next(is_disk_short); !key.empty(); key = start_next(is_disk_short))
    started.push_back(std::move(key));
  return started;
}

} // namespace weir
