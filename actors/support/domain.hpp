#pragma once
// What every actor of the domain is given, by value: handles and shared
// objects that are safe from any thread. Time, randomness and identifiers
// come in through `world`, so that a whole node can run from a seed.
#include "actors/support/committer.hpp"
#include "messages/actors/clock.hpp"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

namespace weir::cluster {
struct cluster_context;
}

namespace weir {

struct archive_context;
class blocking_pool;
class chain_view;
class held_releases;
class job_progress_board;
class service_directory;
class uplink;
class vault_access;

struct outside_world {
  std::function<unix_ms()> wall;
  std::function<std::string()> uuid;
  std::function<void(std::span<std::uint8_t>)> random;
  /// See chain_view.hpp. Null in tests that drive the ticker by hand.
  std::shared_ptr<chain_view> chain = {};
  /// Set while the seed does not open the encrypted pieces. May be null.
  std::shared_ptr<std::atomic<bool>> lacks_seed = {};
};

/// The newest tick for whoever only wants to read the clock. Written by the ticker.
class domain_clock {
public:
  epoch now() const { return epoch{now_.load(std::memory_order_relaxed)}; }
  epoch finalized() const { return epoch{finalized_.load(std::memory_order_relaxed)}; }
  void set(const tick& t) {
    now_ = t.now.value;
    finalized_ = t.finalized.value;
  }

private:
  std::atomic<std::int64_t> now_{no_epoch.value}, finalized_{no_epoch.value};
};

struct domain {
  committer commits;
  watch_hub_actor hub;
  ticker_actor ticker;
  outside_world world;
  std::shared_ptr<domain_clock> clock = std::make_shared<domain_clock>();
  /// Long work is done on threads of its own; tests run everything inline.
  bool detach = true;
  /// Set when the node stops: work in slices is left at the next one.
  std::shared_ptr<std::atomic<bool>> stopping = std::make_shared<std::atomic<bool>>(false);
  /// Null on a node that is alone. See actors/model/cluster/context.hpp.
  std::shared_ptr<cluster::cluster_context> cluster = {};
  std::shared_ptr<blocking_pool> pool = {};
  std::shared_ptr<service_directory> directory = {};
  /// See actors/model/encryption/archive_context.hpp. Set in every tree.
  std::shared_ptr<archive_context> archive = {};
  std::shared_ptr<held_releases> held = {}; ///< null shows nothing
  std::shared_ptr<uplink> link = {};        ///< set in every tree
  /// See actors/model/queue/job_progress.hpp. Set in every tree.
  std::shared_ptr<job_progress_board> job_progress = {};
  /// See actors/model/vaults/vault_access.hpp. Set in every tree.
  std::shared_ptr<vault_access> vaults = {};

  snapshot look() const { return commits.records->snapshot(); }
  /// Whether the node has seen the chain's head since it started, and that head is at most a day old. Only then do its
  /// records of deals count as evidence.
  bool is_chain_current() const;
  /// The time of the newest head that the node has seen since it started. It includes WEIR_DEVNET_CLOCK_OFFSET.
  std::optional<unix_ms> chain_time() const;
  /// Whether the node follows a chain, or did so in an earlier run.
  bool has_chain() const;
  records::record_store& records() const { return *commits.records; }
  actor_health& health() const { return *commits.health; }
};

} // namespace weir
