#pragma once
// libraft's disk and network (internal to adapters/raft).
//
// Nothing runs in the background. Requests are queued, and `drain` writes them with one sync and runs their callbacks.
// The owner drains after each call into the library, so the library never sees a message while a write is pending.
#include "adapters/raft/raft_format.hpp"
#include "adapters/raft/raft_log.hpp"

#include <deque>
#include <map>
#include <random>

extern "C" {
#include <raft.h>
}

namespace weir::cluster {

/// libraft's address of a server is its member id, and its number is derived from that.
inline raft_id raft_id_of(const member_id& id) {
  return raft_digest(id.c_str(), 0);
}
/// The result comes from raft_malloc.
raft_buffer make_raft_buffer(std::string_view data);
std::vector<log_server> servers_of(const raft_configuration& configuration);

class raft_driver {
public:
  raft_driver(const raft_options& options, std::function<void(const member_id&, std::string)> send);
  raft_driver(const raft_driver&) = delete;
  raft_driver& operator=(const raft_driver&) = delete;

  void tick() { on_tick_(&io); }
  void deliver(const member_id& from, const raft_packet& packet);
  /// After an error the library must be closed without another call.
  status drain();

  status save_vote(std::uint64_t term, std::uint64_t voted_for);
  /// Queues the removal of the entries from `index` on.
  void truncate(std::uint64_t index);

  std::uint64_t now() const;
  unsigned random(unsigned min, unsigned max) { return min + static_cast<unsigned>(random_() % (max - min + 1)); }
  /// Whether a message of the peer arrived in the last two election timeouts.
  bool is_responsive(const member_id& peer) const;
  const raft_checkpoint& checkpoint() const { return checkpoint_; }

  raft_io io{};
  std::optional<error> failure; ///< of the storage

private:
  static raft_driver& of(raft_io* io) { return *static_cast<raft_driver*>(io->impl); }
  void bind_storage();
  status load(raft_term* term, raft_id* voted_for, raft_snapshot** snapshot, raft_index* start, raft_entry** entries,
              std::size_t* count);
  void put_snapshot(unsigned trailing, const raft_snapshot& snapshot);
  void send(const raft_message& message);
  status write(const records::synced_map::changes& batch);

  const raft_options& options_;
  std::function<void(const member_id&, std::string)> send_;
  std::mt19937_64 random_;
  raft_io_tick_cb on_tick_ = nullptr;
  raft_io_recv_cb on_message_ = nullptr;

  raft_vote vote_;
  raft_checkpoint checkpoint_;
  std::uint64_t first_ = 1, next_ = 1; ///< the stored entries, including those in `writes_`
  records::synced_map::changes writes_;
  std::deque<std::function<void()>> completions_;
  std::uint64_t verified_ = 0; ///< the last index that the message being handled has compared with the leader's log
  std::map<member_id, std::uint64_t> heard_;
};

} // namespace weir::cluster
