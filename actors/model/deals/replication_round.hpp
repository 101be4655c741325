#pragma once
#include <string_view>

namespace weir::datasets {

/// The `round` of a replication's terms and deals begins with this.
inline constexpr std::string_view replication_round = "replication:";

} // namespace weir::datasets
