#pragma once
// Reads ranges of pieces from the providers that have deals for them, and remembers which providers fail.
#include "actors/recovery/rebuild/deal_search.hpp"
#include "messages/types/records.hpp"
#include "storage/encrypted/range_reader.hpp"

namespace weir::recovery {

class provider_pool {
public:
  explicit provider_pool(const sources& from) : from_{from} {}

  /// Reads the provider's entry on chain, once.
  status add(const address& id);
  /// Adds the provider of a warm copy. It knows the piece by its CID of version 2, and lacks the trailing zeros.
  void add_warm(const cid& piece_id, const listed_copy& copy);
  const miner_info& entry_of(const address& id) const { return providers_.at(id).entry; }

  /// The providers of the deals, each once, with the fewest failures first. All must have been added.
  std::vector<address> ranked(std::span<const chain_deal> deals) const;
  /// Nothing verifies the bytes. The reader must not outlive the pool.
  encrypted::range_reader reader(const address& id, const cid& piece_id);
  /// Counts a failure. Returns the error with the provider's name.
  error blame(const address& id, error why);
  /// Its last requests got no answer, so it is asked only when no other provider has answered.
  bool is_down(const address& id) const { return providers_.at(id).silences >= 2; }

  std::uint64_t fetched_bytes() const { return fetched_bytes_; }

private:
  struct known_provider {
    miner_info entry;
    provider_endpoint endpoint;
    std::uint64_t failures = 0, silences = 0;
    std::map<cid, listed_copy> warm_copies{};
  };

  const sources& from_;
  std::map<address, known_provider> providers_;
  std::uint64_t fetched_bytes_ = 0;
};

} // namespace weir::recovery
