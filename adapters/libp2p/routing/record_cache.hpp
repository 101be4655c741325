#pragma once
// The records that a DHT server holds for others, in bounded memory. A key has at most one record from each sender.
// When the cache is full the oldest record goes, and one sender may fill only a share of it.
#include "adapters/libp2p/core/peer_id.hpp"

#include <chrono>
#include <list>
#include <map>

namespace weir::libp2p {

class record_cache {
public:
  using time_point = std::chrono::system_clock::time_point;
  struct limits {
    std::size_t max_bytes, max_bytes_per_sender;
    std::size_t max_records_per_key; ///< a further one replaces the oldest
    std::chrono::seconds lifetime;
  };

  explicit record_cache(const limits& chosen) : limits_{chosen} {}

  /// errc::overloaded if the sender has used up its share.
  status put(const bytes& key, const peer_id& sender, const bytes& value, time_point now);
  /// Oldest first.
  std::vector<bytes> get(const bytes& key, time_point now);

private:
  struct record {
    std::string key;
    peer_id sender;
    bytes value;
    time_point expires;

    std::size_t cost() const { return 400 + 2 * key.size() + value.size(); } ///< with the containers' overhead
  };
  using position = std::list<record>::iterator;

  void erase(position old);
  void expire(time_point now);

  limits limits_;
  std::list<record> records_; ///< oldest first
  std::map<std::string, std::vector<position>, std::less<>> by_key_;
  std::map<peer_id, std::size_t> sender_bytes_;
  std::size_t bytes_ = 0;
};

} // namespace weir::libp2p
