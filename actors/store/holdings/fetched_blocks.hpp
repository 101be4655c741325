#pragma once
// The source and sink of every fetch of a DAG, from the network or from other members. Any thread may use it.
//
// A local block that the fetch reads is held and written like a fetched one, which keeps a concurrent removal from
// taking it.
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "messages/actors/dag_fetcher.hpp"

#include <mutex>

namespace weir {

class fetched_blocks : public block_source, public block_sink {
public:
  /// Gets the size of each block before it is written. Its error ends the fetch.
  using size_check = std::function<status(std::uint64_t)>;

  /// Fetches into the ledger, under `holder`, what `local` does not have. The blocks that arrived are durable when it
  /// returns, also after an error. It sets `local`, `sink` and `flush` of the request.
  static result<dag_totals> fetch(dag_fetcher& network, dag_request request, const std::stop_token& stop,
                                  std::shared_ptr<fetched_blocks> into);
  /// The same with `dag_fetcher::start`.
  static void start(dag_fetcher& network, dag_request request, const std::stop_token& stop,
                    const std::shared_ptr<fetched_blocks>& into, const dag_fetcher::completion& done);

  fetched_blocks(const records::record_store& store, block_ledger& ledger, content_id holder,
                 std::unique_ptr<block_source> local, size_check reserve = {}, disk_use use = disk_use::import)
      : store_{store}, ledger_{ledger}, holder_{std::move(holder)}, local_{std::move(local)},
        reserve_{std::move(reserve)}, use_{use} {}

private:
  static void attach(dag_request& request, const std::shared_ptr<fetched_blocks>& blocks);
  status flush();
  status checkpoint();
  status append(const cid& id, bytes_view block);
  status write(const cid& id, bytes_view block) override;
  status read(const cid& id, bytes& out) override;
  result<std::uint64_t> measure(const cid& id) override;
  bool is_held(const cid& id) const;

  const records::record_store& store_;
  block_ledger& ledger_;
  const content_id holder_;
  std::mutex mutex_; ///< guards the members that follow
  std::unique_ptr<block_source> local_;
  size_check reserve_;
  disk_use use_;
  std::unique_ptr<held_sink> sink_;
  status failure_; ///< of the first write that failed
  bool is_large_ = false;
};

} // namespace weir
