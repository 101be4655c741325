// The body of a request on its way to the handler, or away when nobody wants it.
#include "adapters/http/connection.hpp"
#include "adapters/http/server_core.hpp"

#include <algorithm>

namespace weir::http {

namespace {

constexpr std::uint64_t max_discarded = 1 << 20;

} // namespace

std::size_t connection::feed_body(std::string_view data) {
  set_deadline(core_.options.body_timeout);
  auto parsed = llhttp_execute(&parser_, data.data(), data.size());
  if (parsed == HPE_OK)
    return data.size();
  auto used = static_cast<std::size_t>(llhttp_get_error_pos(&parser_) - data.data());
  if (message_done_) {
    if (stage_ != stage::body)
      return used;
    stage_ = stage::complete;
    deadline_ = loop::milliseconds{0};
    body_ended({});
    if (exchange_ == nullptr && stage_ == stage::complete)
      next_request();
    return used;
  }
  if (parsed == HPE_PAUSED) {
    llhttp_resume(&parser_);
    return used;
  }
  if (stage_ == stage::body) {
    auto why = fail(errc::malformed, "The request body is malformed.");
    refuse(400, why);
  }
  return data.size();
}

void connection::body_bytes(bytes_view data) {
  body_seen_ += data.size();
  if (discarding_) {
    if (body_seen_ > max_discarded)
      linger();
    return;
  }
  if (body_seen_ > body_limit_) {
    discarding_ = true;
    body_seen_ = 0;
    keep_alive_ = false;
    return body_ended(
        fail(errc::too_large, "The request body is too large.", {}, std::to_string(body_limit_) + " bytes"));
  }
  if (reader_.data) {
    auto keep = reader_.data; // the call may end the exchange
    keep(data);
  }
}

void connection::body_ended(status how) {
  auto reader = std::exchange(reader_, {});
  reading_body_ = false;
  if (reader.end)
    reader.end(std::move(how));
}

void connection::start_body(body_reader reader, std::uint64_t limit) {
  reader_ = std::move(reader);
  body_limit_ = std::min(limit, core_.options.max_body);
  if (body_length_ && *body_length_ > body_limit_)
    return body_ended(fail(errc::too_large, "The request body is too large.", std::to_string(*body_length_),
                           std::to_string(body_limit_) + " bytes"));
  if (stage_ == stage::complete)
    return body_ended({});
  reading_body_ = true;
  if (std::exchange(expects_continue_, false) && input_.empty())
    stream_.write_copy("HTTP/1.1 100 Continue\r\n\r\n");
  set_deadline(core_.options.body_timeout);
  resume_input();
}

void connection::pause_body(bool on) {
  if (paused_ == on)
    return;
  paused_ = on;
  if (stage_ != stage::body)
    return;
  if (on) {
    deadline_ = loop::milliseconds{0};
  } else {
    set_deadline(core_.options.body_timeout);
    resume_input();
  }
}

} // namespace weir::http
