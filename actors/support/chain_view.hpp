#pragma once
// The newest head of the chain that this node has seen, and whether it is recent enough to count as evidence. The chain
// watcher writes it, and any thread may read it.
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

/// What a verdict knows about the chain. The default knows nothing, and objects to nothing.
struct chain_evidence {
  epoch head = no_epoch;
  unix_ms head_time{};
  bool is_stale = false; ///< the head is over a day old
  /// The head is over a day old, but the node has just started and its first attempt to connect is still running.
  bool is_provisional = false;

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
  /// Stores the head. `on_head` does so only now and then, so call it when the node stops.
  void save();

  chain_evidence evidence() const;
  /// Whether a head has arrived since the start, and is at most a day old.
  bool is_current() const;
  /// The time of the newest head since the start.
  std::optional<unix_ms> live_time() const;
  bool has_chain() const;
  /// When the head will be over a day old, unless another one arrives.
  unix_ms stale_at() const;
  /// How long after a start an old head raises no alert.
  std::chrono::milliseconds grace_period() const;

private:
  struct seen_head {
    static constexpr std::uint32_t version = 1;
    epoch height = no_epoch;
    unix_ms time{};
    unix_ms current_at{}; ///< the last time, by the node's clock, at which it was known to be the newest

    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("height", s.height);
      v("time", s.time);
      v("currentAt", s.current_at);
    }
  };

  // These need the mutex.
  unix_ms current_at() const;
  std::chrono::milliseconds age() const;

  std::weak_ptr<records::record_store> records_; ///< the view must not keep the store open
  options options_;
  mutable std::mutex mutex_;
  seen_head head_, saved_;
  bool is_live_ = false, is_connected_ = false, has_failed_ = false;
};

} // namespace weir
