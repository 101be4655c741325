// The writing half of a connection: answers, and bytes after an upgrade.
#include "adapters/http/connection.hpp"
#include "adapters/http/server_core.hpp"
#include "messages/support/log.hpp"

namespace weir::http {

namespace {

constexpr std::uint64_t light_body = 256 * 1024; ///< read and thrown away to keep a connection
constexpr std::size_t copied_chunk = 4096;       ///< smaller ones leave as one buffer with their frame

/// Leaves out a field with an invalid name. A control character in a value becomes a space, because the field may be
/// a protection such as `Content-Disposition: attachment`.
void append_field(std::string& out, std::string_view name, std::string_view value) {
  if (!is_field_name(name))
    return;
  out += name;
  out += ": ";
  for (char c : value)
    out += is_field_control(c) ? ' ' : c;
  out += "\r\n";
}

bool framing_field(std::string_view name) {
  return same_name(name, "Content-Length") || same_name(name, "Transfer-Encoding") || same_name(name, "Connection")
         || same_name(name, "Date");
}

std::string chunk_size(std::size_t size) {
  char digits[20];
  auto count = std::snprintf(digits, sizeof digits, "%zx\r\n", size);
  return {digits, static_cast<std::size_t>(count)};
}

} // namespace

bool connection::bodiless(int status) const {
  return is_head_ || status == 204 || status == 304 || status < 200;
}

std::string connection::head_text(const head& what, coding body, bool close) const {
  std::string out;
  out.reserve(256);
  out += "HTTP/1.1 " + std::to_string(what.status) + " ";
  out += reason_of(what.status);
  out += "\r\n";
  for (const auto& field : what.fields)
    if (!framing_field(field.name))
      append_field(out, field.name, field.value);
  out += core_.date_line();
  if (body == coding::chunked)
    out += "Transfer-Encoding: chunked\r\n";
  else if (what.length && what.status != 204 && what.status >= 200)
    out += "Content-Length: " + std::to_string(*what.length) + "\r\n";
  if (what.status == 101)
    out += "Connection: Upgrade\r\n";
  else if (close)
    out += "Connection: close\r\n";
  else if (http_1_0_)
    out += "Connection: keep-alive\r\n";
  out += "\r\n";
  return out;
}

/// The client is still sending what nobody wants, and it is not known to be
/// little: cheaper to close than to read it.
bool connection::unread_body_is_heavy() const {
  if (stage_ != stage::body || reading_body_)
    return false;
  return expects_continue_ || !body_length_ || *body_length_ > light_body;
}

void connection::send_head(const head& what, coding body, owned_bytes first) {
  lacks_capacity_ = what.status == 503 || what.status == 507;
  if (unread_body_is_heavy() || body == coding::until_close || core_.draining)
    keep_alive_ = false;
  if (bodiless(what.status))
    first = {};
  owned_bytes text{head_text(what, body, !keep_alive_)};
  exchange_->begun_ = true;
  coding_ = body;
  left_ = what.length.value_or(0);
  stream_.write({std::move(text.owner), text.view}, {std::move(first.owner), first.view});
}

void connection::respond(response answer) {
  head what{answer.status, std::move(answer.fields), answer.body.view.size()};
  // 304 has the length of what was not sent, or none: never a wrong zero.
  if (what.status == 304)
    what.length.reset();
  send_head(what, coding::length, std::move(answer.body));
  finish();
}

void connection::begin(head what) {
  auto body = what.length ? coding::length : http_1_0_ ? coding::until_close : coding::chunked;
  if (!what.length && bodiless(what.status) && !is_head_)
    body = coding::none;
  if (!what.length && !bodiless(what.status)) {
    std::string format{stream_framing::format_of(what.fields)};
    framing_ = stream_framing::of(format);
    if (framing_)
      what.fields.set(stream_format_field, std::move(format));
  }
  send_head(what, body);
  if (bodiless(what.status))
    coding_ = coding::none; // what is written from now on is for nobody
}

bool connection::write_body(owned_bytes data) {
  auto size = data.view.size();
  auto watermark = core_.options.write_watermark;
  if (coding_ == coding::none || size == 0)
    return true;
  bool past_end = coding_ == coding::length && size > left_;
  if (stream_.queued() > 8 * watermark || past_end) {
    spdlog::warn("{}: a response to {} was written {}", core_.options.name, peer_,
                 past_end ? "beyond its Content-Length" : "while the send queue was full");
    abort(fail(errc::overloaded));
    return false;
  }
  left_ -= coding_ == coding::length ? size : 0;
  if (framing_)
    framing_->advance(data.view);
  send_body(std::move(data), framing_ && framing_->is_between_entries() ? 1 : 0);
  return stream_.queued() <= watermark;
}

/// Sends what was withheld, and then `data` without its last `withhold` bytes.
void connection::send_body(owned_bytes data, std::size_t withhold) {
  static constexpr std::string_view line_end = "\r\n";
  auto start = std::exchange(withheld_, std::string{as_text(data.view.last(withhold))});
  data.view = data.view.first(data.view.size() - withhold);
  const auto size = start.size() + data.view.size();
  if (size == 0)
    return;
  if (coding_ != coding::chunked) {
    auto first = start.empty() ? owned_bytes{} : owned_bytes{std::move(start)};
    stream_.write({std::move(first.owner), first.view}, {std::move(data.owner), data.view});
  } else if (size < copied_chunk) {
    stream_.write_copy(chunk_size(size).append(start).append(as_text(data.view)).append(line_end));
  } else {
    owned_bytes frame{chunk_size(size).append(start)};
    stream_.write({std::move(frame.owner), frame.view}, {std::move(data.owner), data.view},
                  {nullptr, as_bytes(line_end)});
  }
}

void connection::end() {
  if (coding_ == coding::length && left_ > 0)
    return abort(fail(errc::internal, "The response is shorter than its Content-Length."));
  framing_.reset();
  send_body({});
  if (coding_ == coding::chunked) {
    static constexpr std::string_view last_chunk = "0\r\n\r\n";
    stream_.write({nullptr, as_bytes(last_chunk)});
  }
  finish();
}

void connection::send_file(head what, loop::owned_fd file, std::uint64_t offset, std::uint64_t length,
                           loop::file_observer observer) {
  what.length = length;
  send_head(what, coding::length);
  if (!bodiless(what.status))
    stream_.send_file(std::move(file), offset, length, std::move(observer));
  finish();
}

void connection::upgrade(headers fields, std::shared_ptr<upgraded> protocol) {
  auto self = shared_from_this();
  head what{101, std::move(fields), std::nullopt};
  stream_.write_copy(head_text(what, coding::none, false));
  exchange_->begun_ = true;
  detach();
  stage_ = stage::upgraded;
  deadline_ = loop::milliseconds{0};
  upgraded_ = std::move(protocol);
  upgraded_->on_open(std::shared_ptr<byte_pipe>{self, this});
  if (!feeding_ && !input_.empty() && stage_ == stage::upgraded) {
    auto waiting = std::exchange(input_, {});
    upgraded_->on_data(as_bytes(waiting));
  }
  if (stage_ == stage::upgraded)
    update_reading();
}

void connection::on_drain(std::function<void()> what) {
  if (stream_.queued() == 0) {
    what();
    return;
  }
  drained_ = std::move(what);
}

void connection::on_drained() {
  auto self = shared_from_this();
  if (stage_ == stage::upgraded)
    return upgraded_->on_drained();
  if (stage_ == stage::lingering)
    return eof_ ? close_now(false) : set_linger_deadline();
  if (auto call = std::exchange(drained_, nullptr))
    call();
  resume_input();
}

// byte_pipe, after an upgrade

void connection::write(owned_bytes data) {
  stream_.write({std::move(data.owner), data.view});
}

void connection::pause_reading(bool on) {
  pipe_paused_ = on;
  update_reading();
}

void connection::shutdown_write() {
  stream_.shutdown_write();
}

void connection::close() {
  auto self = shared_from_this();
  auto protocol = std::exchange(upgraded_, nullptr);
  close_now(false);
}

} // namespace weir::http
