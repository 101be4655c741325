#pragma once
// Kademlia's k-buckets. A full bucket keeps its old peers, which are removed only when they fail a request.
#include "adapters/libp2p/core/handler.hpp"
#include "adapters/libp2p/core/ip_range.hpp"
#include "storage/hash/digest.hpp"

namespace weir::libp2p {

/// A position in the keyspace is the SHA-256 of a key or peer id. Distances compare as big-endian numbers.
sha256_digest xor_distance(const sha256_digest& a, const sha256_digest& b);
/// The number of leading bits that two positions share.
std::size_t shared_bits(const sha256_digest& a, const sha256_digest& b);

class routing_table {
public:
  /// Of the peers from one network, so that one operator cannot surround a key.
  static constexpr std::size_t max_per_network = 3, max_per_network_and_bucket = 2;

  routing_table(const peer_id& self, std::size_t bucket_size)
      : self_{sha2_256(self.data())}, bucket_size_{bucket_size} {}

  /// Adds a peer if its bucket has room, or replaces its addresses.
  void update(const peer_info& peer);
  /// The same for a peer that has just been heard from. One that is new must also be within the limits for `network`.
  void on_heard(const peer_info& peer, const std::optional<ip_range>& network, milliseconds now);
  /// Whether the peer is in the table or could be added.
  bool has_room_for(const peer_id& peer, const std::optional<ip_range>& network) const;
  /// The peers that were last heard from at this time or before.
  std::vector<peer_info> silent_since(milliseconds time) const;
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
    std::optional<ip_range> network{};
    milliseconds last_heard{};
  };

  sha256_digest self_;
  std::size_t bucket_size_;
  std::vector<std::vector<entry>> buckets_;
};

} // namespace weir::libp2p
