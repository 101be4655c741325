#include "actors/model/contents/clock_reading.hpp"

#include "actors/support/chain_view.hpp"
#include "actors/support/domain.hpp"

#include <algorithm>

namespace weir {

clock_reading::clock_reading(const domain& env)
    : now{env.clock->now()}, time{env.world.wall()}, head{env.chain_time()}, has_chain{env.has_chain()} {
  if (awaits_chain())
    last_head = evidence_of(env.world).head_time;
}

std::int64_t clock_reading::lead_over(unix_ms recorded) const {
  return head ? head->value - recorded.value : std::max<std::int64_t>(last_head.value - recorded.value, 0);
}

std::int64_t clock_reading::gain_since(std::int64_t lead) const {
  const auto gain = head ? lead - (head->value - time.value) : 0;
  return gain > tolerance_ms ? gain : 0;
}

} // namespace weir
