#pragma once
// A `record_storage` in memory.
#include "adapters/libp2p/routing/record_storage.hpp"

#include <list>
#include <map>
#include <set>

namespace weir::libp2p {

class record_cache final : public record_storage {
public:
  struct limits {
    std::size_t max_bytes, max_bytes_per_sender;
    std::size_t max_records_per_key; ///< a further one replaces the oldest
    std::chrono::seconds lifetime;
  };

  explicit record_cache(const limits& chosen) : limits_{chosen} {}

  /// errc::overloaded if the sender has used up its share.
  status put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) override;
  std::vector<bytes> get(const bytes& key, time_point now) override;
  std::size_t used_bytes() const override { return bytes_; }

private:
  struct record;
  using position = std::list<record>::iterator;
  struct record {
    std::string key;
    peer_id sender;
    bytes value;
    time_point expires;
    std::uint64_t serial = 0;
    std::size_t cost() const { return 400 + 2 * key.size() + value.size(); } ///< with the containers' overhead
  };
  struct sender_share {
    std::size_t bytes = 0;
    std::map<std::uint64_t, position> records; ///< by serial
  };

  void erase(position old);
  void set_share(const peer_id& sender, std::size_t size);
  void expire(time_point now);

  limits limits_;
  std::list<record> records_; ///< oldest first
  std::map<std::string, std::vector<position>, std::less<>> by_key_;
  std::map<peer_id, sender_share> senders_;
  std::set<std::pair<std::size_t, peer_id>> senders_by_size_;
  std::uint64_t last_serial_ = 0;
  std::size_t bytes_ = 0;
};

} // namespace weir::libp2p
