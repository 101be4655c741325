#include "adapters/libp2p/bitswap/provider_queue.hpp"

#include <algorithm>
#include <utility>

namespace weir::libp2p {

void provider_queue::add(const peer_info& provider, std::optional<address_scope> scope) {
  auto known = std::ranges::find_if(entries_, [&](const entry& e) { return e.info.id == provider.id; });
  if (known == entries_.end() && entries_.size() >= max_providers) {
    const auto tried = std::ranges::find_if(entries_, [](const entry& e) { return e.dials > 0 && !e.dialing_since; });
    if (tried == entries_.end())
      return;
    entries_.erase(tried);
    known = entries_.end();
  }
  if (known == entries_.end())
    known = entries_.insert(known, entry{{provider.id, {}}});
  const auto before = known->info.addresses.size();
  for (const auto& address : provider.addresses)
    known->info.add_candidate(address);
  if (std::exchange(known->scope, scope) != scope || known->info.addresses.size() > before)
    known->dials = 0;
}

std::optional<address_scope> provider_queue::scope_of(const peer_id& provider) const {
  const auto known = std::ranges::find_if(entries_, [&](const entry& e) { return e.info.id == provider; });
  return known == entries_.end() ? std::nullopt : known->scope;
}

std::vector<peer_info> provider_queue::take(milliseconds now) {
  auto running = static_cast<std::size_t>(std::ranges::count_if(
      entries_, [&](const entry& e) { return e.dialing_since && now - *e.dialing_since < dial_time_; }));
  std::vector<peer_info> due;
  for (const bool retries : {false, true}) {
    for (auto& next : entries_) {
      if (running >= max_new_dials || next.dialing_since || (next.dials > 0 && (!retries || now < next.retry_at)))
        continue;
      ++running;
      ++next.dials;
      next.dialing_since = now;
      due.push_back(next.info);
    }
  }
  return due;
}

void provider_queue::on_dialed(const peer_id& provider, milliseconds now) {
  const auto known = std::ranges::find_if(entries_, [&](const entry& e) { return e.info.id == provider; });
  if (known == entries_.end())
    return;
  known->dialing_since.reset();
  known->retry_at = now + first_retry_ * (1 << (std::clamp(known->dials, 1U, 5U) - 1));
}

} // namespace weir::libp2p
