#pragma once
// The provider records and the values that a DHT node holds. A worker thread reads, validates and writes them.
// Internal, and for the loop thread only. A handler that gets errc::shutting_down may have outlived this object.
#include "adapters/libp2p/core/worker_pool.hpp"
#include "adapters/libp2p/routing/kademlia.hpp"

#include <map>
#include <mutex>

namespace weir::libp2p {

/// Whether `value` is valid for the key and should replace `current`. An invalid value is an error.
result<bool> supersedes(const bytes& key, const bytes& value, const std::optional<bytes>& current,
                        std::chrono::system_clock::time_point now);

class dht_records {
public:
  /// Operations beyond this number fail with errc::overloaded.
  static constexpr std::size_t max_pending = 1024;
  static constexpr std::size_t max_providers_per_key = 20;

  dht_records(loop::uv_loop& loop, const kademlia_options& options);
  ~dht_records();

  void put_provider(const bytes& key, const peer_info& provider, handler<void> done);
  /// Each provider has the addresses of its newest record for any key.
  void get_providers(const bytes& key, handler<std::vector<peer_info>> done);
  /// errc::conflict if a newer value is held.
  void put_value(const bytes& key, const peer_id& sender, const bytes& value, handler<void> done);
  void get_value(const bytes& key, handler<std::optional<bytes>> done);
  /// These four do the same on the calling thread, so they wait for the worker and for the disk. Not after `join`.
  status put_provider(const bytes& key, const peer_info& provider);
  std::vector<peer_info> get_providers(const bytes& key);
  status put_value(const bytes& key, const peer_id& sender, const bytes& value);
  std::optional<bytes> get_value(const bytes& key);
  std::size_t used_bytes() const { return used_bytes_; }

  /// Fails the pending operations and all later ones.
  void close();
  /// Waits for the worker and closes the files. Call it after `close`, on another thread than the loop's.
  void join();

private:
  struct storage;

  template <class T, class Work>
  void run(Work work, handler<T> done);
  template <class Work>
  auto run_here(Work work);

  loop::uv_loop& loop_;
  const kademlia_options& options_;
  std::mutex storage_mutex_;
  std::unique_ptr<storage> storage_;
  worker_pool worker_;
  std::map<std::uint64_t, loop::task> pending_; ///< each task fails its operation
  std::uint64_t last_operation_ = 0;
  std::size_t used_bytes_ = 0;
  bool closed_ = false;
};

} // namespace weir::libp2p
