// client_example unix:DATA/rpc.sock FILE: uploads FILE to a running node, then downloads it again.
// Prints the CID and the number of bytes received.
#include "adapters/rpc/client/client.hpp"

#include <iostream>

namespace {

weir::status upload_and_download(const char* address, const char* file) {
  WEIR_TRY(auto node, weir::client::session::open({.address = address}));
  WEIR_TRY(auto content, node->store_file(file));
  WEIR_TRY(auto size, node->download(content.id, "", [](weir::bytes_view) { return weir::status{}; }));
  std::cout << content.cid << ' ' << size << '\n';
  return {};
}

} // namespace

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): an exception may end this example
  if (argc != 3) {
    std::cerr << "usage: client_example unix:DATA/rpc.sock FILE\n";
    return 2;
  }
  auto done = upload_and_download(argv[1], argv[2]);
  if (!done)
    std::cerr << to_string(done.error()) << '\n';
  return done ? 0 : 1;
}
