#include "actors/support/held_releases.hpp"

namespace weir {

void held_releases::set(const held_release& held) {
  const std::pair key{held.kind, held.subject};
  const std::lock_guard lock{mutex_};
  if (held.reason.empty())
    reasons_.erase(key);
  else if (reasons_.size() < max_listed || reasons_.contains(key))
    reasons_[key] = held.reason;
}

std::vector<held_release> held_releases::list() const {
  const std::lock_guard lock{mutex_};
  std::vector<held_release> all;
  all.reserve(reasons_.size());
  for (const auto& [key, reason] : reasons_)
    all.push_back({key.first, key.second, reason});
  return all;
}

} // namespace weir
