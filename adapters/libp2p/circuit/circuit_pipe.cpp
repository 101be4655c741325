#include "adapters/libp2p/circuit/circuit_pipe.hpp"

#include "adapters/libp2p/circuit/messages.hpp"

namespace weir::libp2p::circuit {

namespace {

constexpr std::size_t circuit_read_size = 64 << 10;

class circuit_pipe final : public byte_pipe {
public:
  circuit_pipe(hop_opener open, peer_id target) : open_{std::move(open)}, target_{std::move(target)} {}
  explicit circuit_pipe(stream_ptr stop) : stream_{std::move(stop)} {}

  status connect(const multiaddr&, handler<void> done) override {
    if (!open_)
      return fail(errc::precondition, "The circuit is connected already.");
    open_([this, alive = std::weak_ptr{lifetime_}, done = std::move(done)](const result<stream_ptr>& opened) {
      if (!alive.expired())
        opened ? request(*opened, done) : done(opened.error());
    });
    return {};
  }

  status start_reading(callbacks events) override {
    events_ = std::make_shared<callbacks>(std::move(events));
    read();
    return {};
  }

  status write(bytes_view data) override {
    if (data.empty())
      return {};
    stream_->write(to_bytes(data));
    if (std::exchange(queued_, queued_ + data.size()) == 0)
      stream_->when_drained(0, [this, alive = std::weak_ptr{lifetime_}, events = events_](const status& sent) {
        if (alive.expired())
          return;
        queued_ = 0;
        sent ? events->on_written() : events->on_end(sent.error());
      });
    return {};
  }

  std::size_t queued() const override { return queued_; }

private:
  /// The connection's own timeout applies to the answer.
  void request(const stream_ptr& hop, const handler<void>& done) {
    stream_ = hop;
    hop->write_message(encode_hop({.action = relay_action::connect, .peer = target_}));
    hop->read_message(max_message_size, no_timeout, [alive = std::weak_ptr{lifetime_}, done](const auto& read) {
      if (const auto answer = accepted_answer(read); !alive.expired())
        done(answer ? status{} : answer.error());
    });
  }

  void read() {
    stream_->read_some(circuit_read_size, no_timeout,
                       [this, alive = std::weak_ptr{lifetime_}, events = events_](const auto& data) {
                         if (alive.expired())
                           return;
                         if (!data || !*data)
                           return events->on_end(fail(errc::unreachable, "The circuit through the relay has ended."));
                         events->on_data(**data);
                         if (!alive.expired())
                           read();
                       });
  }

  hop_opener open_;
  peer_id target_;
  stream_ptr stream_;
  std::shared_ptr<callbacks> events_; ///< shared with the handlers, inside which the pipe may be destroyed
  std::size_t queued_ = 0;
  std::shared_ptr<bool> lifetime_ = std::make_shared<bool>();
};

} // namespace

std::unique_ptr<byte_pipe> make_outbound_pipe(hop_opener open, peer_id target) {
  return std::make_unique<circuit_pipe>(std::move(open), std::move(target));
}

std::unique_ptr<byte_pipe> make_inbound_pipe(stream_ptr stop) {
  return std::make_unique<circuit_pipe>(std::move(stop));
}

} // namespace weir::libp2p::circuit
