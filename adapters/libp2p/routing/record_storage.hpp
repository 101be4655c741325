#pragma once
// Where a DHT server keeps records. A key has at most one record from each sender. When the storage is full, the sender
// that uses the most of it loses its oldest record. So a sender can use room that is free, and cannot displace the
// records of smaller ones. One thread at a time may use it.
#include "adapters/libp2p/core/peer_id.hpp"

#include <chrono>
#include <vector>

namespace weir::libp2p {

class record_storage {
public:
  using time_point = std::chrono::system_clock::time_point;

  virtual ~record_storage() = default;

  virtual status put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) = 0;
  /// Oldest first.
  virtual std::vector<bytes> get(const bytes& key, time_point now) = 0;
  /// What the records count against the size limit.
  virtual std::size_t used_bytes() const = 0;
};

} // namespace weir::libp2p
