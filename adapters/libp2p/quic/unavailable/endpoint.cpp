// Takes the place of the QUIC transport in a build without ngtcp2.
#include "adapters/libp2p/quic/endpoint.hpp"

namespace weir::libp2p::quic {

namespace {

constexpr const char* missing_quic = "This build of Weir has no QUIC, because it was built without ngtcp2 1.11. Use a "
                                     "TCP address, or build it again with that library.";

/// Fails like an address that does not answer, so that the dial goes on to the peer's other addresses.
class refused_session final : public transport_session {
public:
  status start() override { return fail(errc::unreachable, missing_quic); }
  void close(const error& /* reason */) override {}
  result<std::shared_ptr<transport_stream>> open_stream() override { return start().error(); }
  std::size_t stream_count() const override { return 0; }
  milliseconds last_used() const override { return {}; }
};

} // namespace

bool is_available() {
  return false;
}

endpoint::endpoint(loop::uv_loop& loop, const identity& self, acceptor accept)
    : loop_{loop}, self_{self}, accept_{std::move(accept)} {}

result<multiaddr> endpoint::listen(const multiaddr& address) {
  return fail(errc::unsupported, missing_quic, address.text());
}

std::unique_ptr<transport_session> endpoint::make_dialer(connection& /* link */, bool /* is_hole_punch */) {
  return std::make_unique<refused_session>();
}

void endpoint::send_probe(const multiaddr& /* address */) {}

void endpoint::close() {}

} // namespace weir::libp2p::quic
