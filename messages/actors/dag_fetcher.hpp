#pragma once
// Fetches a DAG from the IPFS network. adapters/ipfs implements it, and the workers of the pin queue call it.
#include "messages/types/cid.hpp"

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

namespace weir {

class block_sink;
class block_source;

struct dag_totals {
  std::uint64_t blocks = 0, bytes = 0;
};

struct dag_request {
  cid root;
  bool recursive = true;
  std::vector<std::string> origins; ///< as in `dag_fetch`
  bool by_operator = false;         ///< otherwise private addresses and cluster members are not used
  bool local_only = false;          ///< the DAG is private, so the network must not learn of it
  std::uint64_t max_bytes = UINT64_MAX;
  bool origins_only = false; ///< no other peer, provider or gateway is asked

  std::shared_ptr<block_source> local; ///< its blocks are not requested
  std::shared_ptr<block_sink> sink;    ///< receives verified blocks of the DAG
  /// Makes the sink's blocks readable through `local`. It is called before the network is first asked.
  std::function<status()> flush;
  /// Optional; called on any thread. The totals start again at zero after a copy from cluster members.
  std::function<void(const dag_totals&)> on_progress;
};

/// The error for a missing block that the network must not learn of.
inline error private_block_missing(const cid& id) {
  return fail(errc::precondition,
              "This block of a private content is not on this node, and peers are never asked for private "
              "contents. Run `weir restore`, or fetch it with --public.",
              id.text());
}

class dag_fetcher {
public:
  virtual ~dag_fetcher() = default;

  /// Blocks until the DAG is complete. Several threads may call it at once. Errors: errc::timeout or errc::not_found
  /// with the missing CID as the value, errc::too_large, errc::unsupported, errc::cancelled, errc::shutting_down, and
  /// those of the sink.
  virtual result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) = 0;

  using completion = std::function<void(const result<dag_totals>&)>;
  /// The same, but an implementation can return early instead of waiting for the network. Both this call and `done`,
  /// which is called once, run on threads that may block.
  virtual void start(const dag_request& request, const std::stop_token& stop, const completion& done) {
    done(fetch(request, stop));
  }

  /// Offers new or newly public blocks to the peers that wait for them. It does not block.
  virtual void offer_new_blocks() = 0;
};

} // namespace weir
