#pragma once
// The setting `at` of a job: a time of day in the node's time zone.
#include "messages/types/ids.hpp"

#include <optional>
#include <string_view>

namespace weir::queue {

inline constexpr std::uint64_t seconds_per_day = 86'400;

/// The minutes since midnight of "HH:MM" or "H:MM".
std::optional<int> parse_time_of_day(std::string_view text);
/// The first such time that is later than `after`. It follows changes to and from summer time.
unix_ms next_time_of_day(int minutes, unix_ms after);

} // namespace weir::queue
