#include "node/operations/core/read_queue.hpp"

#include "adapters/loop/aside.hpp"

#include <algorithm>
#include <map>

namespace weir::api {

status read_queue::add(bool past, job next) {
  auto& to = past ? past_ : present_;
  const auto own = static_cast<std::size_t>(std::ranges::count(to.waiting, next.owner, &job::owner));
  if (const bool full = to.waiting.size() >= max_waiting; full || own >= max_waiting_per_owner)
    return fail(errc::overloaded, "Too many searches and history reads are waiting. Try again later.", {},
                std::to_string(full ? max_waiting : max_waiting_per_owner));
  // An owner's n-th job goes before every other owner's (n+1)-th.
  std::map<owner_id, std::size_t> seen;
  const auto place = std::ranges::find_if(to.waiting, [&](const job& other) { return seen[other.owner]++ > own; });
  to.waiting.insert(place, std::move(next));
  run_next(to);
  return {};
}

void read_queue::run_next(queue& from) {
  while (!from.busy && !from.waiting.empty()) {
    auto next = std::move(from.waiting.front());
    from.waiting.pop_front();
    if (next.cancelled && next.cancelled())
      continue;
    from.busy = true;
    loop::aside(loop_, std::move(next.read), [self = shared_from_this(), &from, then = std::move(next.then)] {
      from.busy = false;
      then();
      self->run_next(from);
    });
  }
}

} // namespace weir::api
