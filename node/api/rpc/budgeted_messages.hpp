#pragma once
// The messages of one connection. A large one is read only when the budget for request bodies has room for it, and it
// holds that room until it is destroyed: when its call has ended, however long that was queued. KJ thread only.
#include "adapters/rpc/paced_stream.hpp"
#include "node/api/core/body_budget.hpp"
#include "node/api/rpc/core.hpp"

#include <capnp/serialize-async.h>

namespace weir::rpc {

class budgeted_messages final : public capnp::MessageStream {
public:
  /// `stream` outlives this object. Cap'n Proto reads the segments of a message in one piece.
  budgeted_messages(paced_stream& stream, books_ptr books) : inner_{stream}, books_{std::move(books)} {
    stream.before_reading_over(api::body_budget::free_size, [this](std::size_t size) { return reserve(size); });
  }

  kj::Promise<kj::Maybe<capnp::MessageReaderAndFds>> tryReadMessage(kj::ArrayPtr<kj::AutoCloseFd> descriptors,
                                                                    capnp::ReaderOptions options,
                                                                    kj::ArrayPtr<capnp::word> scratch) override {
    return inner_.tryReadMessage(descriptors, options, scratch)
        .then([this](kj::Maybe<capnp::MessageReaderAndFds> read) {
          KJ_IF_MAYBE (message, read) {
            if (room_)
              message->reader = message->reader.attach(std::exchange(room_, nullptr));
          }
          return read;
        });
  }
  kj::Promise<void> writeMessage(kj::ArrayPtr<const int> descriptors,
                                 kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>> segments) override {
    return inner_.writeMessage(descriptors, segments);
  }
  kj::Promise<void> writeMessages(kj::ArrayPtr<kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>>> all) override {
    return inner_.writeMessages(all);
  }
  kj::Maybe<int> getSendBufferSize() override { return inner_.getSendBufferSize(); }
  kj::Promise<void> end() override { return inner_.end(); }

private:
  kj::Promise<void> reserve(std::size_t size) {
    auto& server = books_->node;
    auto start = [&] {
      return server.node->bodies->reserve(server.gate, {books_->owner, size, api::body_kind::message});
    };
    return promise_of(server, start).then([this](api::body_budget::reservation_ptr room) { room_ = std::move(room); });
  }

  capnp::AsyncIoMessageStream inner_;
  books_ptr books_;
  api::body_budget::reservation_ptr room_; ///< of the message that is being read
};

} // namespace weir::rpc
