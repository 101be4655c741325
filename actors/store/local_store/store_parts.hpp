#pragma once
// What the parts of the service `local_store` share. They all run on its actor, and do blocking work in the pool.
#include "actors/model/pieces/options.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/commit_steps.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/replication.hpp"

namespace weir::local_store {

struct store_parts {
  service& owner;
  std::shared_ptr<piece_shelf> shelf;
  car_supplier_actor car_supplier; ///< null in a node without data sets
  fetcher_actor fetcher;           ///< null in a node without a network
  piece_options pieces{};          ///< for the salvage

  const domain& env() const { return owner.env(); }
  snapshot newest() const { return owner.newest(); }

  /// Calls `work(d, shelf)` in the pool. It must capture by value.
  template <class Work>
  auto run(Work work) const {
    return owner.run_blocking(pool_lane::transfer,
                              [d = env(), files = shelf, work = std::move(work)] { return work(d, *files); });
  }
  /// Keeps the piece's file from being deleted while the result lives.
  task<std::shared_ptr<const void>> claim(const cid& piece_id) const;
  /// Commits the steps one after another.
  task<nothing> commit_all(build_step next, commit_options options = {}) const;
  /// Commits what `build` makes at most once, and does not wait for it. For events, which no record shows as done.
  void announce(build_transaction build) const;
  void announce(event what) const;
};

/// Sends a request to the service from any thread, without keeping it alive.
void send_if_alive(const caf::weak_actor_ptr& to, std::any request);

/// Returns a check for long work, which fails with errc::cancelled once the node is stopping.
std::function<status()> while_running(const domain& d);

} // namespace weir::local_store
