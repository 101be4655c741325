#include "adapters/libp2p/transport/websocket_pipe.hpp"

#include "adapters/libp2p/core/transport_address.hpp"
#include "adapters/libp2p/transport/websocket_codec.hpp"

namespace weir::libp2p {

namespace {

class websocket_pipe final : public byte_pipe {
public:
  websocket_pipe(std::unique_ptr<tcp_socket> socket, bool is_client)
      : state_{std::make_shared<state>(std::move(socket), is_client)} {}
  ~websocket_pipe() override { state_->socket.reset(); }

  status connect(const multiaddr& address, handler<void> done) override {
    const auto remote = endpoint_of(address);
    if (!remote)
      return fail(errc::unsupported, "The address must have the form /ip4/IP/tcp/PORT/ws.", address.text());
    const auto& parts = address.parts();
    const auto ip = parts[0].code == address_code::ip6 ? "[" + parts[0].value + "]" : parts[0].value;
    WEIR_CHECK(state_->codec.request(ip + ":" + parts[1].value, request_));
    WEIR_TRY(const auto tcp, address_at(*remote, transport_kind::tcp));
    return state_->socket->connect(tcp, std::move(done));
  }

  status start_reading(callbacks events) override {
    WEIR_CHECK(state_->socket->start_reading(
        {[shared = state_, events](bytes_view in) { shared->receive(in, events); }, events.on_written, events.on_end}));
    return state_->socket->write(std::exchange(request_, {}));
  }

  status write(bytes_view data) override {
    bytes wire;
    WEIR_CHECK(state_->codec.send(data, wire));
    return state_->socket->write(wire);
  }

  std::size_t queued() const override { return state_->socket->queued(); }

private:
  /// Shared with the socket's callback, inside which the pipe may be destroyed.
  struct state {
    state(std::unique_ptr<tcp_socket> opened, bool is_client) : socket{std::move(opened)}, codec{is_client} {}

    void receive(bytes_view in, const callbacks& events) {
      bytes wire, data;
      auto outcome = codec.receive(in, wire, data);
      if (auto written = socket->write(wire); !written)
        outcome = std::move(written);
      if (outcome && socket->queued() > 2 * websocket_codec::max_message_size) // pongs that are not read
        outcome = fail(errc::overloaded, "The peer does not read from the connection.");
      if (!data.empty())
        events.on_data(data);
      if (socket && !outcome)
        events.on_end(outcome.error());
    }

    std::unique_ptr<tcp_socket> socket; ///< null once the pipe is gone
    websocket_codec codec;
  };

  std::shared_ptr<state> state_;
  bytes request_;
};

} // namespace

std::unique_ptr<byte_pipe> make_websocket_pipe(std::unique_ptr<tcp_socket> socket, bool is_client) {
  return std::make_unique<websocket_pipe>(std::move(socket), is_client);
}

} // namespace weir::libp2p
