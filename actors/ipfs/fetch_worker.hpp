#pragma once
// The blocking work of the pin queue. Any thread may call it, one at a time for each fetch.
//
// A fetch holds its blocks in the ledger under its own id, which a content inherits and a pin takes over. A local table
// lists the fetches that may hold blocks, so that none are left behind by a crash.
#include "actors/ipfs/read_ahead.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/reservation.hpp"
#include "messages/actors/block_session.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "messages/actors/ipfs.hpp"
#include "messages/types/ipfs.hpp"

#include <mutex>

namespace weir {

/// What the single blocks of one request share.
struct network_read {
  std::stop_token stop; ///< ends the wait for a block
  std::mutex mutex{};   ///< guards the rest
  std::unique_ptr<block_session> session{};
  read_ahead plan{};
};

struct fetch_worker {
  std::shared_ptr<records::record_store> store;
  std::shared_ptr<block_ledger> ledger;
  std::shared_ptr<dag_fetcher> network;

  /// Makes the whole DAG durable, and returns its CID and sizes. Blocks of an earlier run are not
  /// fetched again. After an error the blocks stay until `release`, and `room` keeps their bytes reserved.
  /// Without `room` they are reserved during this call.
  result<uploaded> fetch(const dag_fetch& request, const std::function<void(const dag_totals&)>& on_progress,
                         const std::stop_token& stop, std::shared_ptr<accounts::reservation> room = {}) const;
  /// The same without waiting for the network. Unless it returns an error, it calls `done` once, on any thread.
  status start(const dag_fetch& request, const std::function<void(const dag_totals&)>& on_progress,
               const std::stop_token& stop, std::shared_ptr<accounts::reservation> room,
               const std::function<void(result<uploaded>)>& done) const;
  /// Drops the blocks of a fetch, unless it has become a content.
  status release(const std::string& id) const;
  /// The owners and ids of the fetches that have not been released.
  result<std::vector<std::pair<owner_id, std::string>>> unreleased() const;

  /// Returns a block that the owner may read here or that has been read ahead. Returns nothing if the caller must fetch
  /// it with `read.session`, and pass it to `note_read`. Nothing is stored.
  result<std::optional<chunk>> read_one(const cid& id, const owner_id& owner, bool by_operator,
                                        network_read& read) const;
  /// Reads ahead from this block.
  void note_read(const cid& id, bytes_view block, const owner_id& owner, bool by_operator, network_read& read) const;
};

/// Stops the work of a coroutine when that is destroyed, as it is when its service exits.
struct scoped_stop {
  scoped_stop() = default;
  scoped_stop(const scoped_stop&) = delete;
  scoped_stop& operator=(const scoped_stop&) = delete;
  ~scoped_stop() { source.request_stop(); }

  std::stop_source source;
};

} // namespace weir
