#include "adapters/cluster/forward.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

namespace weir::http {

namespace forwarding {

constexpr std::size_t max_buffered = 256 << 10;
/// Longer than any operation of the API may take without sending a byte.
constexpr loop::milliseconds silence_limit{20 * 60'000}, connect_limit{2000};

/// RFC 9110, section 7.6.1, and the fields that the client and the server write themselves. A client cannot use
/// Connection to remove a field that decides who the caller is.
headers end_to_end(const headers& all) {
  constexpr std::array dropped{"Connection", "Keep-Alive",     "Proxy-Connection", "TE", "Trailer", "Upgrade", "Expect",
                               "Date",       "Content-Length", "Transfer-Encoding"};
  constexpr std::string_view always_kept =
      "Host,Authorization,Cookie,Origin,Sec-Fetch-Site,Forwarded,Via,X-Forwarded-For,"
      "X-Forwarded-Host,X-Forwarded-Proto,X-Real-IP,Weir-Proxy";
  const auto listed = all.joined("Connection");
  headers kept;
  for (const auto& field : all)
    if (std::ranges::none_of(dropped, [&](const char* name) { return same_name(name, field.name); })
        && (!has_token(listed, field.name) || has_token(always_kept, field.name)))
      kept.add(field.name, field.value);
  return kept;
}

struct transfer : std::enable_shared_from_this<transfer> {
  exchange_ptr x;
  forward_options options;
  std::weak_ptr<call> upstream;
  std::string buffer;
  bool reading = false, paused = false, waiting = false, answered = false;
  bool refused = false; ///< the target accepted no connection
  std::optional<status> body_end;

  /// The client's body is not touched until the server asks for it, so that another server can still get it.
  upload_step read(std::span<std::uint8_t> into) {
    if (!std::exchange(reading, true))
      x->read({[self = shared_from_this()](bytes_view data) { self->received(data); },
               [self = shared_from_this()](const status& s) {
                 self->body_end = s;
                 self->wake();
               }});
    if (buffer.empty() && std::exchange(paused, false))
      x->resume();
    const auto size = std::min(into.size(), buffer.size());
    waiting = size == 0 && !body_end;
    if (size == 0)
      return waiting ? upload_step::wait() : *body_end ? upload_step::end() : upload_step::failed();
    std::memcpy(into.data(), buffer.data(), size);
    buffer.erase(0, size);
    return upload_step::bytes(size);
  }

  void received(bytes_view data) {
    buffer += as_text(data);
    if (buffer.size() >= max_buffered && !std::exchange(paused, true))
      x->pause();
    wake();
  }

  void wake() {
    if (const auto running = upstream.lock(); running && std::exchange(waiting, false))
      running->resume_upload();
  }

  void begin(const client_head& from) {
    answered = true;
    if (from.status == 204 || from.status == 304)
      return x->respond({from.status, end_to_end(from.fields), {}});
    head to{from.status, end_to_end(from.fields), {}};
    if (const auto length = from.fields.get("Content-Length"); length && !from.fields.has("Transfer-Encoding"))
      std::from_chars(length->data(), length->data() + length->size(), to.length.emplace());
    x->begin(std::move(to));
    if (from.fields.get("Content-Type").value_or("").starts_with("text/event-stream"))
      x->close_on_eof();
  }

  void write(bytes_view data) {
    if (options.on_data)
      options.on_data(data);
    const auto running = upstream.lock();
    if (x->write(to_bytes(data)) || !running)
      return;
    running->pause();
    x->on_drain([running] { running->resume(); });
  }

  void finish(const status& outcome) {
    if (answered)
      outcome ? x->end() : x->abort();
    const auto& request = x->request();
    const bool harmless = options.is_read || request.has_body || refused;
    std::exchange(options, {}).done(outcome, !answered && !reading && harmless && x->open());
  }
};

} // namespace forwarding

std::weak_ptr<call> forward(client& over, const exchange_ptr& x, forward_options options) {
  using namespace forwarding;
  const auto& from = x->request();
  client_request to;
  to.verb = from.verb == method::other ? from.verb_name : std::string{to_string(from.verb)};
  to.url = options.base_url + from.raw_path + (from.raw_query.empty() ? "" : "?" + from.raw_query);
  to.fields = end_to_end(options.fields);
  to.max_body = UINT64_MAX;
  to.connect_timeout = connect_limit;
  to.stall_timeout = silence_limit;
  const auto t = std::make_shared<transfer>();
  t->x = x;
  t->options = std::move(options);
  if (from.has_body)
    to.source = upload{[t](std::span<std::uint8_t> into) { return t->read(into); }, from.content_length};
  t->upstream = over.stream(std::move(to), {.head = [t](const client_head& h) { t->begin(h); },
                                            .data = [t](bytes_view data) { t->write(data); },
                                            .done = [t](const status& s) { t->finish(s); },
                                            .connect_failed = [t] { t->refused = true; }});
  x->on_close([upstream = t->upstream] {
    if (const auto running = upstream.lock())
      running->cancel();
  });
  return t->upstream;
}

} // namespace weir::http
