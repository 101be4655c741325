#pragma once
// The piece reader of a recovery, with the providers that the chain names.
#include "actors/recovery/rebuild/deal_search.hpp"
#include "actors/store/piece_reader/blocking_reader.hpp"
#include "messages/types/records.hpp"

namespace weir::recovery {

/// Thread-safe while no provider is added.
class provider_pool : public blocking_piece_reader {
public:
  explicit provider_pool(const sources& from) : blocking_piece_reader{from.providers, cache_size}, from_{from} {}

  /// Reads the provider's entry on chain, once.
  status add(const address& id);
  /// Adds the provider of a warm copy. It knows the piece by its CID of version 2, and lacks the trailing zeros.
  void add_warm(const cid& piece_id, const listed_copy& copy);
  void add_vault(const address& source) { providers_[source].endpoint = {source, {}}; }
  const miner_info& entry_of(const address& id) const { return providers_.at(id).entry; }

  /// The providers of the deals, each once, with those that have failed last. All must have been added.
  std::vector<address> ranked(std::span<const chain_deal> deals) const;
  std::vector<provider_endpoint> endpoints(std::span<const chain_deal> deals) const;
  /// For comparing the answers of providers, where nothing verifies a range.
  encrypted::range_reader reader(const address& id, const cid& piece_id) {
    return copy(piece_id, providers_.at(id).endpoint);
  }
  /// Has the provider asked last. Returns the error with its name.
  error blame(const address& id, error why);

private:
  static constexpr std::uint64_t cache_size = 128 << 20;

  struct known_provider {
    miner_info entry;
    provider_endpoint endpoint;
  };

  const sources& from_;
  std::map<address, known_provider> providers_;
};

} // namespace weir::recovery
