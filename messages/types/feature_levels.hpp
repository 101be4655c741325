#pragma once
// The feature levels with which this release can be a member of a cluster. See docs/internals/consensus.md.
#include <cstdint>

namespace weir::cluster {

/// Raise it in a release that adds a table, an event, an enumerator, a record version or a forwarded field, and pin the
/// formats of the release before it in feature_gate.cpp.
inline constexpr std::uint64_t supported_feature_level = 10;
/// The level of the previous release. Members of a lower level are refused.
inline constexpr std::uint64_t previous_feature_level = supported_feature_level - 1;

} // namespace weir::cluster
