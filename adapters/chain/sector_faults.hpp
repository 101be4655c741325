#pragma once
// Tells whether a sector is faulty. Loop thread only.
//
// A full node lists a provider's faults with StateMinerFaults. A gateway lacks that method: there the provider's count
// of faulty sectors is read first, and only if it is not zero is the miner actor asked about the sector (StateCall).
#include "adapters/chain/rpc_client.hpp"
#include "messages/actors/chain.hpp"

#include <map>

namespace weir::lotus {

class sector_faults {
public:
  using answer = std::function<void(result<sector_health>)>;

  /// `rpc` must end its calls before this object is destroyed.
  explicit sector_faults(rpc_client& rpc) : rpc_{rpc} {}

  /// What was read about a provider is reused for a few epochs after `head`, unless that is `no_epoch`.
  void read(const chain::get_sector_health& request, epoch head, answer done);

private:
  struct provider_faults {
    epoch read_at = no_epoch;
    std::vector<std::uint64_t> runs; ///< lengths of alternating runs of healthy and faulty sector numbers
    bool listed = true;              ///< false: some sectors are faulty, and the node does not say which
  };

  void read_count(const chain::get_sector_health& request, epoch head, answer done);
  void answer_from(const provider_faults& faults, const chain::get_sector_health& request, answer done);

  rpc_client& rpc_;
  std::map<address, provider_faults> cache_;
};

} // namespace weir::lotus
