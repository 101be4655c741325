#include "adapters/http/download_sender.hpp"

#include <utility>

namespace weir::http {

namespace {

/// Owned by the running read, or by the exchange while a part waits for the client.
class download_sender : public std::enable_shared_from_this<download_sender> {
public:
  download_sender(exchange_ptr x, download what) : x_{std::move(x)}, what_{std::move(what)} {}

  void read_next() {
    what_.read([self = shared_from_this()](result<body_part> part) {
      self->ready_ = std::move(part);
      self->send_ready();
    });
  }

private:
  /// A read that calls back at once continues this loop, which keeps the parts in order and the stack flat.
  void send_ready() {
    if (std::exchange(is_sending_, true))
      return;
    const auto self = shared_from_this();
    while (ready_ && x_->open()) {
      if (*ready_ && x_->begun() && x_->queued() != 0) {
        x_->on_drain([self] { self->send_ready(); });
        break;
      }
      auto part = *std::exchange(ready_, std::nullopt);
      if (!part && what_.observer)
        what_.observer(offset_, 0, true);
      part ? send(*std::move(part)) : report(part.error());
    }
    is_sending_ = false;
  }

  void report(const error& why) const { what_.on_error ? what_.on_error(why) : fail_download(*x_, why); }

  void send(body_part part) {
    const auto size = part.size();
    if (size == 0 && !part.last)
      return read_next();
    if (what_.observer && !what_.observer(offset_, size, false))
      return report(fail(errc::unauthenticated, "The token of this download has been revoked."));
    if (!x_->begun())
      begin(part);
    if (!part.last && x_->open())
      read_next(); // before the write, which copies into the socket on this thread
    if (!part.buffer.empty())
      x_->write(std::move(part.buffer));
    x_->write(std::move(part.tail));
    if (what_.observer && size > 0)
      what_.observer(offset_, size, true);
    offset_ += size;
    if (!part.last)
      return;
    x_->end();
    if (what_.on_end)
      what_.on_end();
  }

  /// A body of one buffer leaves with its head, in one write.
  void begin(body_part& part) {
    auto first = what_.make_head();
    const bool is_whole = part.last && first.length.value_or(part.size()) == part.size();
    if (!is_whole || x_->request().verb == method::head || (!part.buffer.empty() && !part.tail.view.empty()))
      return x_->begin(std::move(first));
    auto body = part.buffer.empty() ? std::exchange(part.tail, {}) : owned_bytes{std::exchange(part.buffer, {})};
    x_->respond({first.status, std::move(first.fields), std::move(body)});
  }

  exchange_ptr x_;
  download what_;
  std::optional<result<body_part>> ready_;
  std::uint64_t offset_ = 0;
  bool is_sending_ = false;
};

} // namespace

void fail_download(exchange& x, const error& why) {
  x.begun() ? x.abort() : x.respond(response::problem(why));
}

void send_download(exchange_ptr x, download what) {
  if (x->open())
    std::make_shared<download_sender>(std::move(x), std::move(what))->read_next();
}

void send_download(exchange_ptr x, content_plan plan, download what) {
  if (plan.answer)
    return x->respond(std::move(*plan.answer));
  if (plan.first.length == 0 || x->request().verb == method::head) {
    x->begin(std::move(plan.first));
    return x->end();
  }
  what.make_head = [first = std::move(plan.first)]() mutable { return std::move(first); };
  send_download(std::move(x), std::move(what));
}

} // namespace weir::http
