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

/// The reason of a pause that also ends when the chain shows that the restored records account for every deal.
inline constexpr const char* paused_by_restore = "restore";

/// The reason of a pause that ends only if the providers are abandoned. The node's records know nothing of its later
/// deals, so those would go unrenewed, and its history could outrank a newer one.
inline constexpr const char* recovery_without_chain = "recovery without a chain";
inline constexpr const char* read_only_node =
    "The node was recovered without its chain, so it only serves its data. To go on with its providers, "
    "recover again with `weir recover --vault PLACE --chain URL`. To go on with the vault alone, run `weir resume "
    "--abandon-providers`.";

inline bool is_node_read_only(const records::reader& state) {
  const auto pause = state.get<cluster::payment_pause>(cluster::payment_pause::key);
  return pause && pause->value.reason == recovery_without_chain;
}

} // namespace weir
