#pragma once
// Which scan of a data set is safe. A scan is a run: its index and its CARs bring back the source as it was then.
#include "actors/model/verdict/verdict.hpp"

namespace weir::datasets {

/// The newest index that is safe itself, whatever its CARs are. Nothing if there is none.
result<std::optional<content>> newest_safe_index(const records::reader& state, assessor& judge, const dataset& set);

/// The index of the newest scan that is safe with all CARs up to it. Nothing if there is none. It reads every CAR.
result<std::optional<content>> newest_safe_scan(const records::reader& state, assessor& judge, const dataset& set);

} // namespace weir::datasets
