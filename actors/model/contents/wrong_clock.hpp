#pragma once
// Tells a clock that was ahead and is right again from one that is behind now. Both find recorded times in the future,
// and only the first may correct them.
#include "actors/model/contents/clock_reading.hpp"

#include <span>

namespace weir {

/// A later time is in the future by the node's clock and by the chain.
unix_ms first_future_time(const clock_reading& now);

/// `times` are those of a series of runs, in any order. The chain decides, so it is false while the node awaits its
/// chain. Without a chain, the future times must begin more than a day ahead and follow a past one or lie within a
/// day: a clock that is behind finds the runs of the following days instead.
bool was_clock_ahead(std::span<const unix_ms> times, const clock_reading& now);

} // namespace weir
