// A datagram that belongs to no QUIC connection. The first byte says whether it is padded to the size of an Initial
// packet. Answers go to a loopback socket of the fuzzer's own.
#include "adapters/libp2p/quic/endpoint.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::libp2p;

namespace {

struct listener {
  listener() {
    const auto any_port = *multiaddr::parse("/ip4/127.0.0.1/udp/0/quic-v1");
    loop.start();
    loop.run([&] {
      fuzz::require(transport.listen(any_port).ok());
      sink = *quic::udp_socket::bind(loop, *endpoint_of(any_port), {[](auto&&...) {}, [](bytes_view) {}});
    });
  }
  ~listener() { // NOLINT(bugprone-exception-escape): an exception fails the run
    loop.run([this] {
      transport.close();
      sink.reset();
    });
  }

  identity key = *identity::from_seed(bytes(32, 1));
  loop::uv_loop loop{"fuzz"};
  /// Recorded bytes cannot hold a valid Retry token, so no input may become a connection.
  quic::endpoint transport{loop, key, [](const multiaddr&) {
                             fuzz::require(false);
                             return nullptr;
                           }};
  std::unique_ptr<quic::udp_socket> sink;
};

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static listener host;
  if (size < 2)
    return 0;
  bytes datagram{data + 1, data + size};
  if ((data[0] & 1) != 0)
    datagram.resize(std::max<std::size_t>(datagram.size(), 1200));
  host.loop.run([&] {
    host.transport.on_datagram(*host.sink, {host.sink->bound(), host.sink->bound()}, datagram, true);
  });
  return 0;
}
