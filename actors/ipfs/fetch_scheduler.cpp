#include "actors/ipfs/fetch_scheduler.hpp"

#include <algorithm>

namespace weir {

std::size_t fetch_scheduler::owner_entry::active() const {
  return static_cast<std::size_t>(std::ranges::count_if(running, [](const auto& r) { return !r.second.stalled; }));
}

std::optional<fetch_key> fetch_scheduler::take() {
  if (running_ >= max_running)
    return std::nullopt;
  std::size_t active = 0;
  for (const auto& [owner, entry] : owners_)
    active += entry.active();
  const auto rank = [](const owner_entry& entry) { return std::pair{entry.running.size(), entry.last_turn}; };
  auto best = owners_.end();
  for (auto candidate = owners_.begin(); candidate != owners_.end(); ++candidate) {
    const auto& entry = candidate->second;
    const bool may_retry = !entry.deferred.empty() && running_ < crowded && entry.running.size() < crowded_per_owner;
    if ((!entry.waiting.empty() || may_retry) && (active < max_active || entry.active() == 0)
        && (best == owners_.end() || rank(entry) < rank(best->second)))
      best = candidate;
  }
  if (best == owners_.end())
    return std::nullopt;
  auto& entry = best->second;
  const bool retry = entry.waiting.empty();
  auto& queue = retry ? entry.deferred : entry.waiting;
  fetch_key key{best->first, std::move(queue.front())};
  queue.pop_front();
  entry.running[key.id].was_deferred = retry;
  entry.last_turn = ++turns_;
  ++running_;
  return key;
}

bool fetch_scheduler::set_stalled(const fetch_key& key, bool stalled) {
  auto& entry = owners_.at(key.owner);
  auto& fetch = entry.running.at(key.id);
  fetch.stalled = stalled;
  return stalled && !fetch.was_deferred && (running_ > crowded || entry.running.size() > crowded_per_owner);
}

void fetch_scheduler::finish(const fetch_key& key, bool deferred) {
  auto& entry = owners_.at(key.owner);
  running_ -= entry.running.erase(key.id);
  if (deferred)
    entry.deferred.push_back(key.id);
  if (entry.running.empty() && entry.waiting.empty() && entry.deferred.empty())
    owners_.erase(key.owner);
}

} // namespace weir
