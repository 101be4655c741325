#include "node/api/rpc/download.hpp"

#include <caf/send.hpp>

namespace weir::rpc {

namespace {

/// Read at once: a whole block. Of halves every other one is all the work, so reading and sending take turns.
constexpr std::uint32_t part_size = max_chunk;
/// Sent at once. Larger messages get fresh pages from the system each time (`malloc_conf` in node/main.cpp).
constexpr std::size_t chunk_size = 128 << 10;
constexpr auto sink_time = 60 * kj::SECONDS; ///< for it to take a chunk, as HTTP's `write_timeout`

wire::EntryType type_of(directory_entry::kind k) {
  switch (k) {
  case directory_entry::kind::directory:
    return wire::EntryType::DIRECTORY;
  case directory_entry::kind::symlink:
    return wire::EntryType::SYMLINK;
  default:
    return wire::EntryType::FILE;
  }
}

/// Holds a read of the retriever, which has a bounded number of them for all callers.
class sender {
public:
  sender(session_ptr s, open_read wanted, const read_ticket& t, std::uint64_t begin, std::uint64_t end,
         wire::ByteSink::Client sink)
      : session_{std::move(s)}, wanted_{std::move(wanted)}, read_{t.read}, at_{begin}, end_{end}, sink_{kj::mv(sink)} {}
  sender(const sender&) = delete;
  sender& operator=(const sender&) = delete;
  ~sender() { let_go(); }

  kj::Promise<void> start() { return step(next_part()); }

private:
  /// The retriever reads the next part while this one is sent.
  kj::Promise<void> step(kj::Promise<chunk> coming) {
    if (auto good = session_->valid(); !good)
      return to_exception(good.error());
    if (at_ >= end_) {
      let_go(); // the sink may take its time to close
      return sink_.closeRequest().send().ignoreResult();
    }
    return coming.then([this](chunk data) -> kj::Promise<void> {
      if (!data || data->empty())
        return to_exception(fail(errc::corrupt, "The file has fewer bytes than its recorded size."));
      at_ += data->size();
      auto next = next_part();
      return send(std::move(data), 0).then([this, next = kj::mv(next)]() mutable { return step(kj::mv(next)); });
    });
  }
  kj::Promise<void> send(chunk data, std::size_t from) {
    if (auto good = session_->valid(); !good)
      return to_exception(good.error());
    const auto size = std::min(chunk_size, data->size() - from);
    if (size == 0)
      return kj::READY_NOW;
    auto call = sink_.writeRequest(capnp::MessageSize{size / 8 + 16, 0});
    call.setData(kj::arrayPtr(data->data() + from, size));
    return call.send().exclusiveJoin(late()).then([this, data, next = from + size] { return send(data, next); });
  }
  /// Null at the end.
  kj::Promise<chunk> next_part() {
    if (at_ >= end_)
      return chunk{};
    auto length = static_cast<std::uint32_t>(std::min<std::uint64_t>(part_size, end_ - at_));
    return part(length).catch_([this, length](kj::Exception&& e) -> kj::Promise<chunk> {
      if (from_exception(e).code != errc::not_found)
        return kj::mv(e);
      return again(length);
    });
  }
  kj::Promise<chunk> part(std::uint32_t length) {
    return ask<chunk>(session_->node(), session_->world().actors.retriever, api::slow_ask_time,
                      read_bytes{read_, at_, length});
  }
  /// While the sink took nothing the retriever gave its place to others: it waits for one as long as the caller does.
  kj::Promise<chunk> again(std::uint32_t length) {
    read_ = 0;
    return ask<read_ticket>(session_->node(), session_->world().actors.retriever, api::slow_ask_time,
                            open_read{wanted_})
        .then(
            [this, length](read_ticket t) {
              read_ = t.read;
              return part(length);
            },
            [this, length](kj::Exception&& e) -> kj::Promise<chunk> {
              if (from_exception(e).code != errc::overloaded)
                return kj::mv(e);
              return session_->node().timer->afterDelay(1 * kj::SECONDS).then([this, length] { return again(length); });
            });
  }
  void let_go() {
    if (auto read = std::exchange(read_, 0))
      caf::anon_send(session_->world().actors.retriever, close_read{read});
  }
  kj::Promise<void> late() const {
    return session_->node().timer->afterDelay(sink_time).then([]() -> kj::Promise<void> {
      return to_exception(fail(errc::timeout, "The sink accepted no bytes for a minute."));
    });
  }

  session_ptr session_;
  open_read wanted_;
  std::uint64_t read_; ///< 0: let go
  std::uint64_t at_;
  std::uint64_t end_;
  wire::ByteSink::Client sink_;
};

/// The range that was asked for; errc::invalid_range, errc::invalid_path.
result<std::uint64_t> end_of(const read_ticket& t, const std::string& path, std::uint64_t offset,
                             std::uint64_t length) {
  if (t.entry.type == directory_entry::kind::directory)
    return fail(errc::invalid_path, "The path is a folder. Name a file inside it.", path);
  if (offset > t.entry.size)
    return fail(errc::invalid_range, "The range starts after the end of the file.", std::to_string(offset),
                std::to_string(t.entry.size));
  auto rest = t.entry.size - offset;
  return offset + (length == 0 ? rest : std::min(length, rest));
}

template <class Call>
kj::Promise<void> run(session_ptr s, open_read wanted, Call c) {
  if (s->books()->downloads >= max_downloads)
    return to_exception(fail(errc::overloaded, "This connection has too many downloads.",
                             std::to_string(s->books()->downloads), std::to_string(max_downloads)));
  // From now on, not from the answer: calls can come faster than answers.
  auto place = kj::heap<counted>(counter(s->books(), &connection_books::downloads));
  auto& node = s->node();
  return ask<read_ticket>(node, node.node->actors.retriever, api::slow_ask_time, open_read{wanted})
      .then([s, c, wanted](read_ticket t) mutable -> kj::Promise<void> {
        auto p = c.getParams();
        auto end = end_of(t, text(p.getPath()), p.getOffset(), p.getLength());
        auto sends = kj::heap<sender>(s, wanted, t, p.getOffset(), end ? *end : 0, p.getSink());
        if (!end)
          return to_exception(end.error());
        auto to = c.getResults();
        auto entry = to.initEntry();
        entry.setName(t.entry.name.c_str());
        entry.setType(type_of(t.entry.type));
        entry.setSize(t.entry.size);
        entry.setCid(t.entry.cid.text().c_str());
        if constexpr (requires { to.setLocal(true); })
          to.setLocal(t.local);
        to.setSent(*end - p.getOffset());
        auto& sending = *sends;
        return sending.start().attach(kj::mv(sends));
      })
      .attach(kj::mv(place));
}

} // namespace

kj::Promise<void> send_file(session_ptr s, open_read wanted, download_call c) {
  return run(std::move(s), std::move(wanted), c);
}
kj::Promise<void> send_file(session_ptr s, open_read wanted, hot_download_call c) {
  return run(std::move(s), std::move(wanted), c);
}

} // namespace weir::rpc
