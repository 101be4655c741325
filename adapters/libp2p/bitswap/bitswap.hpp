#pragma once
// Bitswap 1.2, 1.1 and 1.0 in both directions: it serves blocks that a policy allows, and fetches whole DAGs.
// The threading rules are those of `host`. Sources, sinks and the policy are called on worker threads and may block.
#include "adapters/libp2p/host/host.hpp"
#include "storage/ipld/block_io.hpp"

#include <filesystem>

namespace weir::libp2p {

struct bitswap_options {
  /// The blocks to serve. Several threads read it at once. It must outlive the service.
  block_source* source = nullptr;
  /// Whether the peer may have the block. A refusal looks like a missing block. Without a policy nothing is served.
  std::function<bool(const peer_id&, const cid&)> may_serve;

  std::size_t server_threads = 4, client_threads = 4;
  std::size_t max_wants_per_peer = 2048; ///< that wait for the server; further ones are ignored
  std::size_t max_fetches = 128;
  /// Optional. It is called for a block that the peer may have and the source lacks. If it returns true the server
  /// does not say that it lacks the block, and the caller must later call `recheck_wants` for the peer.
  std::function<bool(const peer_id&, const cid&)> on_missing{};
};

struct fetch_progress {
  std::uint64_t blocks = 0, bytes = 0; ///< of the DAG so far, including local ones
  std::uint64_t fetched_blocks = 0, fetched_bytes = 0;
};

struct fetch_limits {
  std::uint64_t max_bytes = UINT64_MAX;
  std::uint64_t max_blocks = std::uint64_t{1} << 32;
  std::size_t max_depth = 1 << 20;              ///< links on a path from the root
  std::size_t max_block_bytes = max_block_size; ///< larger values have no effect
  std::size_t max_pending_links = 1 << 19;      ///< known but not yet requested, about 100 bytes each
  milliseconds progress_timeout{60'000};        ///< without a new block
  milliseconds want_timeout{5'000};             ///< after which a block is requested again, if possible elsewhere
};

/// A verified block. `data` points into `buffer`.
struct received_block {
  cid id;
  std::shared_ptr<const bytes> buffer;
  bytes_view data;
};

struct fetch_request {
  static constexpr std::size_t max_peers = 32;

  cid root;
  bool recursive = true; ///< otherwise only the root block is fetched
  /// The fetch dials these peers, and those given to `add_peer`, and asks them first. Without `may_ask`, no other
  /// peer learns which blocks are wanted.
  std::vector<peer_info> peers;
  address_scope scope = address_scope::any;

  /// Receives each block once, verified, after a block that links to it. Calls do not overlap.
  std::shared_ptr<block_sink> sink;
  /// Optional. Blocks that it has are not requested or written, but their links are followed.
  /// If it answers errc::forbidden, the fetch ends with that error and no peer learns of the block.
  std::shared_ptr<block_source> local;
  /// Holds an unnamed file once a DAG has more than about 367,000 blocks. The default is the system's folder.
  std::filesystem::path scratch_folder;
  fetch_limits limits;

  /// Called on the loop thread after each batch of blocks.
  std::function<void(const fetch_progress&)> on_progress;
  /// Called on the loop thread while no peer has a block, at most once per fifth of `want_timeout` for the same block.
  /// Find providers here.
  std::function<void(const cid&)> on_missing;
  /// Called on the loop thread when the block that `on_missing` last named has arrived.
  std::function<void()> on_found{};
  /// Called on the loop thread when a peer sends its first block.
  std::function<void(const peer_info&)> on_source{};
  /// Selects the connected peers that are asked whether they have a block that `peers` lack. It runs on the loop
  /// thread.
  std::function<bool(const peer_id&)> may_ask{};
  std::vector<cid> more_roots{}; ///< fetched after `root`, in the same way
  bool find_addresses = false;   ///< of peers that are named without any; see `dial_options`

  /// If set, the fetch walks no DAG and needs no sink. It requests the blocks given to `add_wants`, has no timeout, and
  /// runs until it is cancelled. Reading from a peer pauses while 24 to 40 MiB of its buffers are held.
  /// These three are called on the loop thread, and must not call the service.
  std::function<void(received_block)> on_block{};
  /// With `on_block`: whether received blocks wait for the caller. Peers do not count as slow meanwhile.
  std::function<bool()> is_sink_behind{};
  std::function<void(const error&)> on_dial_failure{};
};

using fetch_id = std::uint64_t;

struct bitswap_stats {
  std::uint64_t blocks_sent = 0, bytes_sent = 0, wants_ignored = 0;
  std::uint64_t blocks_received = 0, bytes_received = 0, peers_dropped = 0;
};

class bitswap {
public:
  /// errc::already_exists if the host has a bitswap service.
  static result<std::unique_ptr<bitswap>> start(host& owner, bitswap_options options);
  /// Waits for running reads and writes. Fetches end with errc::shutting_down.
  ~bitswap();

  /// The sink is not used after `done` is called. Errors: errc::timeout with a missing CID as the value,
  /// errc::too_large for a limit, errc::unsupported for a codec or hash function, errc::malformed for a block that
  /// does not decode, errc::cancelled, errc::overloaded, and those of the sink.
  fetch_id fetch(fetch_request request, handler<fetch_progress> done);
  /// These three do nothing if the fetch has ended.
  void add_peer(fetch_id fetch, const peer_info& peer);
  /// Queues a provider that routing has found. It is dialed while a block is missing, and then asked like any other
  /// connected peer, so the fetch needs `may_ask`.
  void add_provider(fetch_id fetch, const peer_info& provider);
  /// The same, but the provider is dialed only in `scope`, which should be no wider than that of the fetch.
  void add_provider(fetch_id fetch, const peer_info& provider, address_scope scope);
  void cancel(fetch_id fetch);
  /// These two are for a fetch with `on_block`.
  void add_wants(fetch_id fetch, const std::vector<cid>& ids);
  void remove_want(fetch_id fetch, const cid& id);

  /// Makes the server look again at the wants that it could not answer with a block. Call it after the source has
  /// gained blocks or the policy allows more. It does not wait for the reads.
  void recheck_wants();
  /// The same for one peer. It does not wait for the loop thread either.
  void recheck_wants(const peer_id& peer);

  bitswap_stats stats();

private:
  struct state;
  explicit bitswap(host& owner) : host_{owner} {}

  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
