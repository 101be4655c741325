#pragma once
// A `record_storage` in a folder, which is created with the first record. Every call may block.
// Peers send their records again within a day, so writes are not synced, and a damaged database is replaced by an
// empty one. After any other error the database is opened again a minute later.
#include "adapters/libp2p/routing/record_storage.hpp"
#include "storage/cache/cache_map.hpp"

#include <functional>
#include <map>
#include <set>

namespace weir::libp2p {

class record_database final : public record_storage {
public:
  static constexpr std::size_t max_key_size = 255;

  struct limits {
    std::size_t max_bytes;
    std::size_t max_records_per_key; ///< a further one replaces the oldest
    std::chrono::seconds lifetime;
    std::size_t max_senders = 65'536; ///< a further one replaces the smallest
  };

  /// `on_error` is told each time that the database is discarded or closed after an error.
  record_database(std::filesystem::path folder, const limits& chosen, std::function<void(const error&)> on_error = {})
      : folder_{std::move(folder)}, limits_{chosen}, on_error_{std::move(on_error)} {}

  /// errc::io, errc::too_large.
  status put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) override;
  /// An error reads as no records.
  std::vector<bytes> get(const bytes& key, time_point now) override;
  std::size_t used_bytes() const override { return bytes_; }

private:
  struct row;
  struct sender_share {
    std::size_t bytes = 0;
    std::uint64_t min_serial = 0; ///< lets a scan skip the sender's deleted rows
  };

  /// Opens the database if necessary and erases expired records, at most every ten minutes.
  status prepare(time_point now);
  status load();
  /// Closes the database after an error, and deletes it if it is damaged.
  status check(const status& outcome, time_point now);

  result<std::vector<row>> rows_of(const bytes& key) const;
  status insert(const bytes& key, const peer_id& sender, const bytes& value, time_point now);
  status erase(const row& old);
  /// Erases the sender's oldest record unless it expires after `until`, and returns whether it did.
  result<bool> erase_oldest(peer_id sender, time_point until);
  status expire(time_point now);
  void set_share(const peer_id& sender, std::size_t size);

  std::filesystem::path folder_;
  limits limits_;
  std::function<void(const error&)> on_error_;
  std::unique_ptr<cache_map> database_;
  std::map<peer_id, sender_share> senders_;
  std::set<std::pair<std::size_t, peer_id>> senders_by_size_;
  std::uint64_t last_serial_ = 0;
  std::size_t bytes_ = 0;
  time_point next_open_ = time_point::min(), next_expiry_ = time_point::min();
};

} // namespace weir::libp2p
