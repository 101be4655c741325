#pragma once
// A connection whose requests wait while its answers pile up: a peer that
// sends and never reads is stopped by its own socket, not by our memory. Until
// somebody vouches for the peer it may not send much at all.
//
// Small reads come out of a buffer. Cap'n Proto reads a message's head and its
// body one after the other; a call and the release of the one before, which
// arrive together, would be five reads of the socket.
#include "adapters/rpc/errors.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <kj/async-io.h>
#include <kj/debug.h>

namespace weir::rpc {

class paced_stream final : public kj::AsyncIoStream {
public:
  explicit paced_stream(kj::Own<kj::AsyncIoStream> inner) : inner_{kj::mv(inner)} {}
  /// Nothing is read while it is true; looked at again after each write.
  void pause_while(std::function<bool()> crowded) { crowded_ = std::move(crowded); }
  /// Until `trusted` holds, reading ends with an exception behind that many bytes.
  void trust_when(std::function<bool()> trusted, size_t bytes_before) {
    trusted_ = std::move(trusted);
    left_ = bytes_before;
  }
  /// A read of more than `size` bytes waits for the promise of `admit`, which is given their number.
  void before_reading_over(size_t size, std::function<kj::Promise<void>(size_t)> admit) {
    large_size_ = size;
    admit_ = std::move(admit);
  }

  kj::Promise<size_t> read(void* buffer, size_t least, size_t most) override {
    return tryRead(buffer, least, most).then([least](size_t got) -> kj::Promise<size_t> {
      if (got >= least)
        return got;
      return KJ_EXCEPTION(DISCONNECTED, "the stream ended early");
    });
  }
  kj::Promise<size_t> tryRead(void* buffer, size_t least, size_t most) override {
    auto* to = static_cast<kj::byte*>(buffer);
    auto had = take(to, most);
    if (had >= least)
      return had;
    if (!crowded_ || !crowded_())
      return read_trusted(to, had, least, most);
    return gate().then([this, to, had, least, most] { return read_trusted(to, had, least, most); });
  }
  kj::Promise<void> write(const void* buffer, size_t size) override {
    return inner_->write(buffer, size).then([this] { wrote(); });
  }
  kj::Promise<void> write(kj::ArrayPtr<const kj::ArrayPtr<const kj::byte>> pieces) override {
    return inner_->write(pieces).then([this] { wrote(); });
  }
  kj::Promise<void> whenWriteDisconnected() override { return inner_->whenWriteDisconnected(); }
  void shutdownWrite() override { inner_->shutdownWrite(); }
  void abortRead() override { inner_->abortRead(); }
  void getsockopt(int level, int option, void* value, kj::uint* length) override {
    inner_->getsockopt(level, option, value, length);
  }
  void setsockopt(int level, int option, const void* value, kj::uint length) override {
    inner_->setsockopt(level, option, value, length);
  }

private:
  size_t take(kj::byte* to, size_t most) {
    auto size = std::min(most, filled_ - taken_);
    std::memcpy(to, ahead_.data() + taken_, size);
    taken_ += size;
    return size;
  }
  kj::Promise<size_t> read_trusted(kj::byte* to, size_t had, size_t least, size_t most) {
    if (!trusted_)
      return read_on(to, had, least, most);
    if (least - had <= left_) // Cap'n Proto 1.x offers its whole buffer, however little it needs
      return read_on(to, had, least, std::min(most, had + left_));
    // A call that makes it trusted may be here already: that has its turn first.
    return kj::evalLast([this, to, had, least, most]() -> kj::Promise<size_t> {
      if (!trusted_())
        return to_exception(fail(errc::unauthenticated, "Authenticate before you send more."));
      trusted_ = nullptr;
      return read_on(to, had, least, most);
    });
  }
  kj::Promise<size_t> read_on(kj::byte* to, size_t had, size_t least, size_t most) {
    if (!admit_ || least <= large_size_)
      return read_inner(to, had, least, most);
    return admit_(least).then([this, to, had, least, most] { return read_inner(to, had, least, most); });
  }
  /// Nothing is ahead any more, and `had` bytes are there. What is large goes where it belongs at once.
  kj::Promise<size_t> read_inner(kj::byte* to, size_t had, size_t least, size_t most) {
    if (most - had >= ahead_.size())
      return inner_->tryRead(to + had, least - had, most - had).then([this, had](size_t got) {
        left_ -= std::min(left_, got);
        return had + got;
      });
    return inner_->tryRead(ahead_.data(), least - had, ahead_.size()).then([this, to, had, most](size_t got) {
      left_ -= std::min(left_, got);
      filled_ = got;
      taken_ = 0;
      return had + take(to + had, most - had);
    });
  }
  kj::Promise<void> gate() {
    auto pair = kj::newPromiseAndFulfiller<void>();
    waiting_ = kj::mv(pair.fulfiller);
    return kj::mv(pair.promise);
  }
  void wrote() {
    if (waiting_.get() == nullptr || crowded_())
      return;
    auto go = kj::mv(waiting_);
    go->fulfill();
  }

  kj::Own<kj::AsyncIoStream> inner_;
  std::function<bool()> crowded_, trusted_;
  std::function<kj::Promise<void>(size_t)> admit_;
  size_t large_size_ = 0;
  size_t left_ = 0; ///< that may be read before it is trusted
  kj::Own<kj::PromiseFulfiller<void>> waiting_;
  std::array<kj::byte, 4096> ahead_;
  size_t taken_ = 0, filled_ = 0; ///< of what is ahead
};

} // namespace weir::rpc
