#include "node/api/rpc/download.hpp"

#include "node/api/rpc/http_thread.hpp"
#include "node/api/rpc/sink_writer.hpp"
#include "node/api/streams/file_read.hpp"

namespace weir::rpc {

namespace {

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

/// Opens the file and starts to send it to `call`, on the HTTP thread.
task<read_ticket> start_download(api::context c, std::shared_ptr<local_call> call, open_read wanted, byte_range range) {
  WEIR_AWAIT(const auto opened, api::open_download(c, wanted));
  read_ticket ticket{0, opened.entry, opened.local};
  WEIR_CO_TRY(const auto end, end_of(ticket, wanted.path, range.offset, range.length));
  WEIR_CO_TRY(const auto x, call->open_exchange());
  http::content_plan plan;
  plan.first.length = end - range.offset;
  auto file =
      std::make_shared<api::file_read>(*c.node, x, opened.blocks, ticket.entry.cid, range.offset, end - range.offset);
  http::send_download(
      x, std::move(plan),
      {.read = api::parts_from(std::move(file)), .on_error = [call](const error& why) { call->cancel(why); }});
  co_return ticket;
}

template <class Call>
kj::Promise<void> run(session_ptr s, open_read wanted, Call c) {
  if (s->books()->downloads >= max_downloads)
    return to_exception(fail(errc::overloaded, "This connection has too many downloads.",
                             std::to_string(s->books()->downloads), std::to_string(max_downloads)));
  // From now on, not from the answer: calls can come faster than answers.
  auto place = kj::heap<counted>(counter(s->books(), &connection_books::downloads));
  auto writer = kj::heap<sink_writer>(s);
  auto& out = *writer;
  const api::context on_http{s->who(), s->node().node, s->world().self};
  const byte_range range{c.getParams().getOffset(), c.getParams().getLength()};
  return on_http_thread<read_ticket>(s->node(), [on_http, call = out.call(), wanted,
                                                 range] { return start_download(on_http, call, wanted, range); })
      .then([&out, c](read_ticket t) mutable {
        auto to = c.getResults();
        auto entry = to.initEntry();
        entry.setName(t.entry.name.c_str());
        entry.setType(type_of(t.entry.type));
        entry.setSize(t.entry.size);
        entry.setCid(t.entry.cid.text().c_str());
        if constexpr (requires { to.setLocal(true); })
          to.setLocal(t.local);
        return out.write_to(c.getParams().getSink()).then([&out, to]() mutable { to.setSent(out.sent()); });
      })
      .attach(kj::mv(writer), kj::mv(place));
}

} // namespace

kj::Promise<void> send_file(session_ptr s, open_read wanted, download_call c) {
  return run(std::move(s), std::move(wanted), c);
}
kj::Promise<void> send_file(session_ptr s, open_read wanted, hot_download_call c) {
  return run(std::move(s), std::move(wanted), c);
}

} // namespace weir::rpc
