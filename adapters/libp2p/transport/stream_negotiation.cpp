#include "adapters/libp2p/transport/stream_negotiation.hpp"

namespace weir::libp2p {

namespace {

struct stream_negotiation : std::enable_shared_from_this<stream_negotiation> {
  stream_negotiation(std::shared_ptr<transport_stream> opened, negotiation side, milliseconds limit,
                     handler<stream_ptr> on_done)
      : raw{std::move(opened)}, handle{raw->make_handle()}, state{std::move(side)}, timeout{limit}, done{std::move(
                                                                                                        on_done)} {
    raw->write(state.greeting());
  }

  void read() {
    raw->read_message(negotiation::max_message_size, timeout, [self = shared_from_this()](const auto& message) {
      if (auto outcome = self->step(message); !outcome) {
        self->raw->reset();
        self->done(outcome.error());
      }
    });
  }

  status step(const result<std::optional<bytes>>& message) {
    if (!message)
      return message.error();
    if (!*message)
      return fail(errc::unreachable, "The peer closed the stream before a protocol was selected.", raw->peer().text());
    bytes reply;
    WEIR_CHECK(state.on_message(**message, reply));
    raw->write(std::move(reply));
    if (state.done()) {
      raw->set_protocol(state.selected());
      done(std::move(handle));
    } else {
      read();
    }
    return {};
  }

  std::shared_ptr<transport_stream> raw;
  stream_ptr handle;
  negotiation state;
  milliseconds timeout;
  handler<stream_ptr> done;
};

} // namespace

void negotiate_stream(std::shared_ptr<transport_stream> opened, negotiation side, milliseconds timeout,
                      handler<stream_ptr> done) {
  std::make_shared<stream_negotiation>(std::move(opened), std::move(side), timeout, std::move(done))->read();
}

} // namespace weir::libp2p
