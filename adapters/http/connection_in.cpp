// The reading half of a connection: what arrives is fed to the head or the body of a request, or waits.
#include "adapters/http/connection.hpp"
#include "adapters/http/server_core.hpp"

namespace weir::http {

namespace {

constexpr std::size_t max_waiting = 64 * 1024;
constexpr std::uint64_t max_lingering = 4 << 20;
/// Many clients send the whole body before they read, and must learn whether to retry. This is S3's largest request.
constexpr std::uint64_t max_refused_upload = 5ULL << 30;

} // namespace

connection::connection(server::core& core)
    : core_{core}, stream_{core.loop, *this}, scanner_{core.options.max_target, core.options.max_head} {
  start_parser();
  set_deadline(core_.options.head_timeout);
}

connection::~connection() = default;

status connection::accept(uv_stream_s* listener) {
  WEIR_CHECK(stream_.accept(listener));
  peer_ = stream_.peer();
  stream_.read_start();
  return {};
}

void connection::on_data(bytes_view data) {
  auto self = shared_from_this();
  if (stage_ == stage::upgraded)
    return upgraded_->on_data(data);
  if (stage_ == stage::lingering) {
    body_seen_ += data.size();
    const auto upload = lacks_capacity_ ? std::min(body_length_.value_or(UINT64_MAX), max_refused_upload) : 0;
    if (body_seen_ <= upload && !core_.draining)
      set_deadline(core_.options.body_timeout);
    return body_seen_ > upload + max_lingering ? close_now(false) : void();
  }
  auto arrived = as_text(data);
  if (input_.empty())
    arrived.remove_prefix(feed(arrived));
  if (stage_ == stage::upgraded)
    return arrived.empty() ? void() : upgraded_->on_data(as_bytes(arrived));
  if (stage_ == stage::closed || stage_ == stage::lingering)
    return;
  input_.append(arrived);
  update_reading();
}

bool connection::wants_input() const {
  switch (stage_) {
  case stage::idle:
  case stage::head:
    return stream_.queued() <= core_.options.write_watermark;
  case stage::body:
    return discarding_ || (reading_body_ && !paused_);
  default:
    return false;
  }
}

std::size_t connection::feed(std::string_view data) {
  if (feeding_)
    return 0;
  feeding_ = true;
  std::size_t used = 0;
  while (used < data.size() && wants_input())
    used += stage_ == stage::body ? feed_body(data.substr(used)) : feed_head(data.substr(used));
  feeding_ = false;
  return used;
}

/// Goes on with what waited, after an answer, a pause or a full write queue.
void connection::resume_input() {
  if (feeding_ || stage_ == stage::closed)
    return;
  auto self = shared_from_this();
  if (held_ && wants_input()) {
    held_ = false;
    feeding_ = true;
    feed_body({"", 0}); // llhttp takes the address for where the body goes on: not null
    feeding_ = false;
  }
  if (!input_.empty() && wants_input()) {
    auto waiting = std::exchange(input_, {});
    auto used = feed(waiting);
    if (stage_ == stage::upgraded) {
      if (used < waiting.size())
        upgraded_->on_data(as_bytes(std::string_view{waiting}.substr(used)));
      return;
    }
    waiting.erase(0, used);
    if (!waiting.empty())
      input_ = std::move(waiting);
  }
  update_reading();
  settle_eof();
}

void connection::update_reading() {
  if (eof_ || stage_ == stage::closed)
    return;
  bool want = stage_ == stage::lingering || (stage_ == stage::upgraded ? !pipe_paused_ : input_.size() < max_waiting);
  want ? stream_.read_start() : stream_.read_stop();
}

std::size_t connection::feed_head(std::string_view data) {
  bool had_started = scanner_.started();
  auto [what, used] = scanner_.scan(data);
  if (scanner_.started() && !had_started) {
    stage_ = stage::head;
    set_deadline(core_.options.head_timeout);
  }
  if (!building_)
    building_ = std::make_unique<http::request>();
  if (what != head_scanner::verdict::more && what != head_scanner::verdict::done) {
    refuse_head(what);
    return data.size();
  }
  auto parsed = llhttp_execute(&parser_, data.data(), used);
  bool fine = parsed == HPE_OK || parsed == HPE_PAUSED || parsed == HPE_PAUSED_UPGRADE;
  bool done = what == head_scanner::verdict::done;
  // Both parsers have to see the end at the same byte.
  if (!fine || head_done_ != done || (message_done_ && !done)) {
    bool verb = parsed == HPE_INVALID_METHOD;
    refuse(verb ? 501 : 400, verb ? fail(errc::unsupported, "The HTTP method is unknown.")
                                  : fail(errc::malformed, "The request is not well-formed HTTP/1.1."));
    return data.size();
  }
  if (done)
    head_complete();
  return used;
}

void connection::refuse_head(head_scanner::verdict why) {
  const auto& limits = core_.options;
  if (why == head_scanner::verdict::target_too_long)
    refuse(414, fail(errc::too_large, "The URL is too long.", {}, std::to_string(limits.max_target) + " bytes"));
  else if (why == head_scanner::verdict::head_too_large)
    refuse(431,
           fail(errc::too_large, "The request header is too large.", {}, std::to_string(limits.max_head) + " bytes"));
  else
    refuse(400, fail(errc::malformed, "The request header is not well-formed HTTP/1.1."));
}

void connection::next_request() {
  if (core_.draining)
    return linger();
  stage_ = stage::idle;
  start_parser();
  scanner_.reset();
  value_last_ = head_done_ = message_done_ = false;
  is_head_ = expects_continue_ = close_on_eof_ = false;
  reading_body_ = paused_ = held_ = discarding_ = false;
  body_seen_ = 0;
  coding_ = coding::none;
  set_deadline(core_.options.idle_timeout);
  resume_input();
}

void connection::on_eof() {
  auto self = shared_from_this();
  eof_ = true;
  if (stage_ == stage::upgraded)
    return on_broken(fail(errc::unreachable, "The peer closed the connection."));
  if (stage_ == stage::lingering)
    return stream_.queued() == 0 ? close_now(false) : void();
  bool streaming = exchange_ != nullptr && exchange_->begun_ && coding_ == coding::chunked;
  if (close_on_eof_ || streaming)
    return abort(fail(errc::unreachable, "The client disconnected."));
  settle_eof();
}

/// A client may end its direction and still wait for whole answers; it is gone
/// for us when what it sent is used up. (In the middle of a chunked answer it
/// counts as gone at once: else nobody would notice before the next write.)
void connection::settle_eof() {
  if (!eof_ || !input_.empty())
    return;
  if (stage_ == stage::idle || stage_ == stage::head)
    linger();
  else if (stage_ == stage::body && discarding_)
    linger();
  else if (stage_ == stage::body)
    abort(fail(errc::unreachable, "The client disconnected before sending the whole request body."));
}

void connection::on_broken(const error& why) {
  auto self = shared_from_this();
  if (stage_ == stage::upgraded) {
    auto protocol = std::exchange(upgraded_, nullptr);
    close_now(false);
    return protocol->on_closed();
  }
  abort(why);
}

} // namespace weir::http
