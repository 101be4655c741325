// The layers of a libp2p connection. The first byte selects one, and the second sets the size of each read.
#include "adapters/libp2p/transport/multistream.hpp"
#include "adapters/libp2p/transport/noise.hpp"
#include "adapters/libp2p/transport/tls.hpp"
#include "adapters/libp2p/transport/tls_certificate.hpp"
#include "adapters/libp2p/transport/yamux.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <openssl/err.h>

using namespace weir;
using namespace weir::libp2p;

namespace {

void feed(bytes_view in, std::size_t step, const std::function<status(bytes_view)>& take) {
  while (!in.empty() && take(in.first(std::min(step, in.size()))))
    in = in.subspan(std::min(step, in.size()));
}

/// Recorded bytes cannot complete a handshake with fresh keys.
void fuzz_handshake(secure_channel& channel, bytes_view in, std::size_t step) {
  bytes wire;
  fuzz::require(channel.start(wire).ok());
  feed(in, step, [&](bytes_view part) { return channel.receive(part, wire, {}); });
  fuzz::require(!channel.established());
}

void echo_messages(const stream_ptr& client) {
  client->read_message(1000, no_timeout, [client](const auto& message) {
    if (!message || !*message)
      return;
    client->write_message(**message);
    echo_messages(client);
  });
}

void fuzz_yamux(bytes_view in, std::size_t step) {
  auto budget = std::make_shared<memory_budget>(16 << 10);
  loop::uv_loop loop{"fuzz"};
  loop.start();
  loop.run([&] {
    auto on_stream = [](const auto& opened) { echo_messages(opened->make_handle()); };
    yamux::session session{loop, {{}, false, 4, milliseconds{60'000}, budget, on_stream, [] {}}};
    feed(in, step, [&](bytes_view part) {
      auto outcome = session.receive(part);
      bytes out;
      session.produce(out, 100);
      fuzz::require(session.stream_count() <= 4);
      return outcome;
    });
  });
  loop.stop();
  fuzz::require(budget->used() == 0);
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto key = *identity::from_seed(bytes(32, 1));
  static const auto tls = *tls_context::create(key);
  if (size < 2)
    return 0;
  bool dialer = (data[0] & 8) != 0;
  std::size_t step = std::size_t{1} + data[1];
  bytes_view in{data + 2, size - 2};
  switch (data[0] % 8) {
  case 0: {
    auto side = dialer ? negotiation::dialer({"/a", "/b"})
                       : negotiation::listener([](const std::string& name) { return name == "/b"; });
    bytes out;
    feed(in, step, [&](bytes_view part) { return side.feed(part, out); });
    fuzz::require(!side.done() || side.selected() == "/b" || (dialer && side.selected() == "/a"));
    break;
  }
  case 1:
    fuzz_handshake(*make_noise_channel(key, dialer, {}), in, step);
    break;
  case 2:
    fuzz::require(!verify_noise_payload(in, bytes(32, 0xee)));
    break;
  case 3:
    fuzz_handshake(*tls.make_channel(dialer, {}), in, step);
    break;
  case 4: {
    const auto* der = in.data();
    if (certificate_ptr certificate{d2i_X509(nullptr, &der, static_cast<long>(in.size()))})
      std::ignore = verify_certificate(*certificate);
    ERR_clear_error();
    break;
  }
  default:
    fuzz_yamux(in, step);
  }
  return 0;
}
