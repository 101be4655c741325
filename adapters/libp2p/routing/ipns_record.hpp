#pragma once
// IPNS records (https://specs.ipfs.tech/ipns/ipns-record/): signed, expiring pointers from a key to a path.
#include "adapters/libp2p/core/keys.hpp"

#include <chrono>

namespace weir::libp2p::ipns {

using time_point = std::chrono::sys_time<std::chrono::nanoseconds>;

inline constexpr std::size_t max_record_size = 10 << 10;

struct entry {
  std::string value; ///< a path such as "/ipfs/CID"; the signer may put any bytes here
  std::uint64_t sequence = 0;
  time_point expires;             ///< dates after 2261 read as the maximum
  std::chrono::nanoseconds ttl{}; ///< how long a resolver may cache the entry

  friend bool operator==(const entry&, const entry&) = default;
};

/// Signs a record that carries both the V2 and the legacy V1 fields. errc::too_large, errc::invalid_argument.
result<bytes> create_record(const identity& key, const entry& content);

/// Returns the signed content. errc::signature if `name` did not sign it or it has only a V1 signature,
/// errc::precondition if it has expired, errc::malformed, errc::too_large.
result<entry> validate_record(const peer_id& name, bytes_view record, time_point now);

/// Whether `a` replaces `b`: it has a higher sequence number, or the same and a later expiry.
bool is_newer(const entry& a, const entry& b);

/// The DHT key of a name: "/ipns/" and the binary peer id.
bytes routing_key(const peer_id& name);

} // namespace weir::libp2p::ipns
