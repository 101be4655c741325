#pragma once
// The newest head of the chain that this node has seen, and whether the deals were followed recently enough to count as
// evidence. The chain watcher and the peer monitor write it, and any thread may read it.
// Survives a restart: the head, in a local table, so that a node that starts without its chain knows how old its
// records of deals are.
#include "messages/types/ids.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

namespace weir {

namespace records {
class record_store;
}
struct outside_world;

/// Why the records of deals are over a day behind the chain.
enum class chain_lapse : std::uint8_t {
  none,
  old_head,       ///< no new head has arrived
  refused_writes, ///< heads arrive, but what they change cannot be recorded
  blind_leader,   ///< heads arrive at this member, but no leader follows them
};

/// What a verdict knows besides the records. The default knows nothing, and objects to nothing.
struct chain_evidence {
  epoch head = no_epoch;
  unix_ms head_time{};
  chain_lapse lapse = chain_lapse::none;
  /// The head is over a day old, but the node has just started and its first attempt to connect is still running.
  bool is_provisional = false;
  epoch_delta behind = 0;  ///< the deals were followed up to this many epochs before `head`
  bool lacks_seed = false; ///< the node cannot decrypt its pieces
  /// The newest head at which the warm data sets should have been read by now. It follows `head` after the grace
  /// period, so that the node can catch up after a start or a sleep.
  epoch read_due = no_epoch;

  bool is_stale() const { return lapse != chain_lapse::none; }
  /// The time of the newest head up to which the deals were followed; 0 without a head.
  unix_ms as_of() const { return time_of(head - behind); }
  /// Returns 0 without a head, and for no_epoch.
  unix_ms time_of(epoch at) const;
};

chain_evidence evidence_of(const outside_world& world);

class chain_view {
public:
  static constexpr std::chrono::milliseconds max_age = std::chrono::hours{24};

  struct options {
    bool is_configured = false; ///< the node was given a chain
    /// A devnet's clock can stand still or run ahead, so its head is current for as long as it is connected.
    bool is_simulated = false;
    std::chrono::milliseconds head_offset{}; ///< added to the time of each head
    std::function<unix_ms()> wall;
  };

  /// Loads the head of the last run.
  chain_view(const std::shared_ptr<records::record_store>& records, options given);

  /// `timestamp` is in seconds since 1970.
  void on_head(epoch height, std::int64_t timestamp);
  void on_connection_lost();
  /// Ends the grace period of `chain_evidence::read_due`, because the contracts have refused a reading at this head.
  void on_refused_read(epoch head);
  /// In a cluster only the leader follows the deals. A member that does not lead calls this with each `followed` that
  /// the leader reports, and with no_epoch while it hears none.
  void follow_leader(epoch followed);
  /// The leader is getting heads, and this member's epoch has reached the one that it has just reported.
  void on_leader_head();
  /// Makes this node's own heads count again.
  void follow_self();
  /// For a node that has left its network, and is no longer given a chain.
  void forget();
  /// Stores the head. `on_head` does so only now and then, so call it when the node stops.
  void save();

  chain_evidence evidence() const;
  /// The newest head up to which the deals were followed.
  epoch followed() const;
  /// Whether a head has arrived since the start, and the deals were followed to within a day of the present.
  bool is_current() const;
  /// The time of the newest head since the start.
  std::optional<unix_ms> live_time() const;
  bool has_chain() const;
  /// When the head will be over a day old, unless another one arrives.
  unix_ms stale_at() const;
  /// How long after a start an old head raises no alert.
  std::chrono::milliseconds grace_period() const;
  /// The epochs that a devnet has advanced while this process was connected to it. 0 on a real network.
  epoch_delta simulated_epochs() const;
  /// Whether the node was stopped, asleep or cut off from the chain at some time after `time`. Providers could then
  /// probably not reach it either.
  bool was_offline_since(unix_ms time) const;
  /// Whether the chain is connected, and on a real network has sent a head within the last minutes.
  bool is_receiving_heads() const;
  /// Whether it is, or this member follows a leader that has reported a head within the last minutes.
  bool knows_present_head() const;
  bool is_simulated() const { return options_.is_simulated; }

private:
  struct seen_head {
    static constexpr std::uint32_t version = 2;
    epoch height = no_epoch;
    unix_ms time{};
    unix_ms current_at{};       ///< the last time, by the node's clock, at which it was known to be the newest
    epoch of_leader = no_epoch; ///< the newest head that the cluster's leader is known to have followed

    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("height", s.height);
      v("time", s.time);
      v("currentAt", s.current_at);
      v("ofLeader", s.of_leader, 2);
    }
  };

  bool refuses_writes() const;
  // These need the mutex.
  unix_ms current_at() const;
  epoch read_due() const;
  std::chrono::milliseconds age() const;
  chain_evidence locked_evidence(bool refuses_writes) const;

  std::weak_ptr<records::record_store> records_; ///< the view must not keep the store open
  options options_;
  mutable std::mutex mutex_;
  seen_head head_, saved_;
  epoch recordable_ = no_epoch;         ///< the newest head that arrived while the store accepted writes
  unix_ms passed_leader_at_{};          ///< when a head first was over a day ahead of the leader's
  unix_ms heard_at_{}, online_since_{}; ///< the arrival of the newest head, and of the first one after an outage
  std::optional<unix_ms> leader_heard_at_;
  epoch_delta simulated_epochs_ = 0;
  epoch read_due_ = no_epoch, next_read_due_ = no_epoch;
  unix_ms next_read_due_since_{};
  bool is_follower_ = false;
  bool is_live_ = false, is_connected_ = false, has_failed_ = false;
};

} // namespace weir
