#pragma once
// Who is there at the start: the master, and the providers with their keys,
// all made from the seed.
#include "adapters/devnet/devnet.hpp"
#include "adapters/devnet/provider/faults.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::devnet {

inline const token_amount one_fil{1'000'000'000'000'000'000};

struct provider_seed {
  address id;
  filecoin::secret_key key;
  bytes peer_id; ///< multihash
  std::string name;
  std::string country;
  behaviour defaults;
  bytes identity_seed; ///< of its libp2p key
};

struct population {
  filecoin::secret_key master;
  std::vector<provider_seed> providers;
  chain_params params;
  std::vector<filecoin::secret_key> warm_keys = {};
};

/// With the ask, the refusals and the download retries that a Curio provider starts with.
behaviour as_curio(behaviour b);

population populate(const options& o);

} // namespace weir::devnet
