#pragma once
// The KJ thread's end of a `local_call`: writes its response to a client's ByteSink. Destroying it cancels the call.
#include "node/api/rpc/core.hpp"
#include "node/api/rpc/local_call.hpp"

namespace weir::rpc {

/// Fails with errc::timeout and the message if a client's sink or source takes more than a minute to answer.
template <class T>
kj::Promise<T> within_stream_timeout(core& node, kj::Promise<T> answer, const char* message) {
  return answer.exclusiveJoin(node.timer->afterDelay(60 * kj::SECONDS).then([message]() -> kj::Promise<T> {
    return to_exception(fail(errc::timeout, message));
  }));
}

class sink_writer {
public:
  explicit sink_writer(session_ptr s) : session_{std::move(s)} {}
  sink_writer(const sink_writer&) = delete;
  sink_writer& operator=(const sink_writer&) = delete;
  ~sink_writer();

  const std::shared_ptr<local_call>& call() const { return call_; }
  /// Writes the whole response and closes the sink. This object must outlive the promise.
  kj::Promise<void> write_to(wire::ByteSink::Client sink);
  std::uint64_t sent() const { return sent_; }
  const std::string& content_type() const { return part_.content_type; }

private:
  kj::Promise<void> write_next();

  session_ptr session_;
  std::shared_ptr<local_call> call_ = std::make_shared<local_call>();
  wire::ByteSink::Client sink_ = nullptr;
  response_part part_;
  std::uint64_t sent_ = 0;
};

} // namespace weir::rpc
