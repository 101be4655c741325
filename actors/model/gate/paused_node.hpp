#pragma once
// The records of a recovered or restored node may have outdated rules and holds. Until `weir resume`, it applies no
// retention or lifecycle rule and gives up no copy at a provider.
#include "actors/model/cluster/consensus_records.hpp"
#include "storage/records/reader.hpp"

namespace weir {

inline constexpr const char* awaits_resume = "The node is paused, and removes nothing until you run `weir resume`.";

/// In doubt it is.
inline bool is_node_paused(const records::reader& state) {
  const auto pause = state.find<cluster::payment_pause>(cluster::payment_pause::key);
  return !pause || pause->has_value();
}

} // namespace weir
