#include "node/api/rpc/sink_writer.hpp"

#include "node/api/rpc/http_thread.hpp"

namespace weir::rpc {

sink_writer::~sink_writer() {
  http_loop(session_->world()).wake([call = std::move(call_)] {
    call->cancel(fail(errc::unreachable, "The client disconnected."));
  });
}

kj::Promise<void> sink_writer::write_to(wire::ByteSink::Client sink) {
  sink_ = kj::mv(sink);
  return write_next();
}

kj::Promise<void> sink_writer::write_next() {
  // Larger messages get fresh pages from the system each time (`malloc_conf` in node/main.cpp).
  constexpr std::size_t max_write = 128U << 10;
  if (const auto valid = session_->valid(); !valid)
    return to_exception(valid.error());
  if (part_.data.empty() && part_.is_last)
    return sink_.closeRequest().send().ignoreResult();
  if (part_.data.empty())
    return on_http_thread<response_part>(session_->node(), [call = call_] { return call->receive(); })
        .then([this](response_part part) {
          part_ = std::move(part);
          return write_next();
        });
  auto& rest = part_.data.front().view;
  const auto size = std::min(max_write, rest.size());
  auto write = sink_.writeRequest(capnp::MessageSize{size / 8 + 16, 0});
  write.setData(kj::arrayPtr(rest.data(), size));
  sent_ += size;
  rest = rest.subspan(size);
  if (rest.empty())
    part_.data.pop_front();
  return within_stream_timeout(session_->node(), write.send(), "The sink accepted no bytes for a minute.").then([this] {
    return write_next();
  });
}

} // namespace weir::rpc
