#pragma once
// The devnet's IPNI, and the trustless gateways of the providers that it lists.
//
//   GET /cid/{cid}, /multihash/{base58 or hex}   the find API of cid.contact, as JSON or NDJSON
//   GET /routing/v1/providers/{cid}              delegated routing, with `filter-protocols`
//
// It lists the blocks of every active deal that the client did not exclude from announcing, and of every warm data set
// with the key `withIPFSIndexing`. Pieces are indexed on a separate thread when the first request needs them, so a
// devnet that gets no lookups pays nothing.
// Source of the response shapes: github.com/ipni/indexstar.
#include "adapters/devnet/provider/provider.hpp"
#include "adapters/devnet/warm/warm_network.hpp"
#include "storage/car/car_file.hpp"

namespace weir::devnet {

class indexer {
public:
  indexer(loop::uv_loop& loop, const std::vector<std::unique_ptr<provider>>& providers)
      : loop_{loop}, providers_{providers} {}

  void start() { thread_.start(); }
  void stop();

  // On the loop.
  void add_routes(http::router& routes);
  /// Answers GET /ipfs/{cid} of a provider with a block or a CAR of at most 64 MiB.
  void serve_blocks(const provider& holder, const http::exchange_ptr& x);
  void serve_blocks(const warm_provider& holder, const http::exchange_ptr& x);
  void add_warm_providers(const warm_network& network) { warm_ = &network; }

private:
  struct record;
  class provider_blocks;
  struct warm_piece {
    std::uint64_t provider = 0;
    std::string url;
    cid piece;
    std::filesystem::path path;
  };

  std::vector<warm_piece> indexed_warm_pieces() const;
  /// `pieces` is called on the thread.
  void serve_from(std::function<std::vector<car_file*>()> pieces, bool corrupt, const http::exchange_ptr& x);

  /// Computes the response on the thread.
  void answer(const http::exchange_ptr& x, std::function<http::response()> compute);
  // On the thread.
  /// Null if the piece is not a CAR or an aggregate of CARs.
  car_file* blocks_of(const cid& piece, const std::filesystem::path& path, bool accepts_damage = true);
  car_file* blocks_of(const warm_piece& held);
  void forget_ended_pieces();
  std::vector<record> find(const cid& block);

  loop::uv_loop& loop_;
  const std::vector<std::unique_ptr<provider>>& providers_;
  const warm_network* warm_ = nullptr;
  std::vector<warm_piece> warm_pieces_; ///< on the thread, as of the request that it answers
  std::map<cid, std::unique_ptr<car_file>> pieces_;
  std::map<std::uint64_t, http::exchange_ptr> waiting_; ///< on the loop
  std::uint64_t requests_ = 0;
  job_thread thread_{"devnet-ipni"};
};

} // namespace weir::devnet
