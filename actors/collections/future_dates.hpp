#pragma once
// Corrects the dates that a clock which was ahead has given to runs and to the files that they wrote. A run is read by
// its time, so no later run would be whole while they lie in the future.
#include "actors/support/service/service.hpp"

namespace weir::collections {

/// Does nothing unless a run before the run `number` is dated in the future, by the rule of `was_clock_ahead`. What is
/// dated so then gets the time just before the next run began. The times at which versions were replaced stay, so
/// nothing expires earlier. It can be repeated after an error.
task<nothing> correct_future_dates(const request_context& c, collection_id id, std::uint64_t number);

/// The latest date of a file or version, if a run or a write is dated in the future; otherwise 0. A run must not end
/// before it. Such dates stay where nothing shows which clock was wrong.
task<unix_ms> find_future_date(const request_context& c, collection_id id);

} // namespace weir::collections
