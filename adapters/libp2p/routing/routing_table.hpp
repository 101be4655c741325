#pragma once
// Kademlia's k-buckets. A full bucket keeps its old peers, which are removed only when they fail a request.
#include "adapters/libp2p/core/address.hpp"
#include "storage/hash/digest.hpp"

namespace weir::libp2p {

/// A position in the keyspace is the SHA-256 of a key or peer id. Distances compare as big-endian numbers.
sha256_digest xor_distance(const sha256_digest& a, const sha256_digest& b);
/// The number of leading bits that two positions share.
std::size_t shared_bits(const sha256_digest& a, const sha256_digest& b);

class routing_table {
public:
  routing_table(const peer_id& self, std::size_t bucket_size)
      : self_{sha2_256(self.data())}, bucket_size_{bucket_size} {}

  /// Adds a peer if its bucket has room, or replaces its addresses.
  void update(const peer_info& peer);
  void remove(const peer_id& peer);
  bool contains(const peer_id& peer) const;
  /// Up to `count` peers, closest first.
  std::vector<peer_info> closest(bytes_view key, std::size_t count) const;
  std::size_t size() const;

  /// The number of leading bits that the key's position shares with the host's.
  std::size_t bucket_of(bytes_view key) const;
  std::size_t bucket_count() const { return buckets_.size(); }

private:
  struct entry {
    sha256_digest position;
    peer_info peer;
  };

  sha256_digest self_;
  std::size_t bucket_size_;
  std::vector<std::vector<entry>> buckets_;
};

} // namespace weir::libp2p
