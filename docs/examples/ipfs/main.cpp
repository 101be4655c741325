// ipfs_example STORE PEER CID: fetches the DAG of CID over bitswap into the block store in the folder STORE.
// PEER is an address that ends in /p2p/ID. Prints the number of verified blocks and bytes.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "storage/blocks/block_store.hpp"

#include <future>
#include <iostream>

namespace p2p = weir::libp2p;

namespace {

weir::status fetch(const char* store_folder, const char* address, const char* root) {
  p2p::fetch_request request;
  WEIR_TRY(request.root, weir::cid::parse(root));
  WEIR_TRY(auto peer, p2p::peer_info::parse(address));
  request.peers = {peer};
  WEIR_TRY(auto store, weir::block_store::open(store_folder));
  std::shared_ptr<weir::block_writer> writer = store->writer();
  request.sink = writer;

  std::promise<weir::result<p2p::fetch_progress>> outcome;
  auto finished = outcome.get_future();
  WEIR_TRY(auto key, p2p::identity::generate());
  WEIR_TRY(auto host, p2p::host::start(key, {})); // it only dials
  WEIR_TRY(auto bitswap, p2p::bitswap::start(*host, {}));
  bitswap->fetch(std::move(request), [&outcome](auto done) { outcome.set_value(std::move(done)); });
  WEIR_TRY(auto total, finished.get());
  WEIR_CHECK(writer->commit());
  std::cout << total.blocks << ' ' << total.bytes << '\n';
  return {};
}

} // namespace

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): an exception may end this example
  if (argc != 4) {
    std::cerr << "usage: ipfs_example STORE PEER CID\n";
    return 2;
  }
  auto done = fetch(argv[1], argv[2], argv[3]);
  if (!done)
    std::cerr << to_string(done.error()) << '\n';
  return done ? 0 : 1;
}
