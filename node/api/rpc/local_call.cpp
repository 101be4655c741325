#include "node/api/rpc/local_call.hpp"

#include "node/operations/core/call.hpp"
#include "node/support/problem.hpp"
#include "storage/support/file.hpp"

namespace weir::rpc {

namespace {

/// A handler gets an upload in slices of this size, and is asked to wait when so much of a download is queued.
constexpr std::size_t local_window = 256U << 10;
constexpr std::size_t max_local_output = 16U << 20, local_file_part = 1U << 20;

std::string range_header(byte_range range) {
  const bool has_end = range.length != 0 && range.length <= UINT64_MAX - range.offset;
  return "bytes=" + std::to_string(range.offset) + "-"
         + (has_end ? std::to_string(range.offset + range.length - 1) : "");
}

} // namespace

task<schema::boxed> local_call::start(const api::context& c, const api::operation& op, schema::boxed request,
                                      byte_range range, bool has_source) {
  WEIR_CHECK(status{outcome_});
  context_ = c;
  range_ = range;
  http::request head;
  head.has_body = has_source;
  head.verb = op.verb == "GET" ? http::method::get : http::method::post;
  if (range.offset != 0 || range.length != 0)
    head.fields.add("Range", range_header(range));
  api::http_call call{c, std::make_shared<http::exchange>(*this, std::move(head))};
  exchange_ = call.x.get();
  call.cancelled = [self = shared_from_this()] { return !self->outcome_; };
  auto response = response_.get_task();
  const auto kept = std::make_shared<api::http_call>(std::move(call));
  api::call_operation(kept, op, std::move(request))
      .then([self = shared_from_this(), kept, &op](const result<schema::boxed>& outcome) {
        if (!outcome) {
          self->cancel(outcome.error());
        } else if (op.produces.empty()) {
          self->detach();
          self->response_(outcome);
        }
      });
  return response;
}

result<http::exchange_ptr> local_call::open_exchange() {
  WEIR_CHECK(status{outcome_});
  http::request head;
  head.verb = http::method::get;
  auto x = std::make_shared<http::exchange>(*this, std::move(head));
  exchange_ = x.get();
  return x;
}

void local_call::detach() {
  if (auto* x = std::exchange(exchange_, nullptr))
    release(*x);
  // These may own the exchange, whose destructor calls back.
  const auto reader = std::exchange(reader_, {});
  const auto drained = std::exchange(drained_, {}), closed = std::exchange(closed_, {});
}

void local_call::cancel(const error& why) {
  if (!outcome_)
    return;
  const auto self = shared_from_this();
  outcome_ = why;
  file_observer_ = {};
  const auto end_body = reader_.end;
  const auto closed = closed_;
  detach();
  response_(why);
  if (const auto sender = std::exchange(sender_, {}))
    (*sender)(why);
  answer_receiver();
  if (end_body)
    end_body(why);
  if (closed)
    closed();
}

void local_call::abort(const error& why) {
  cancel(fail(why.code == errc::cancelled ? errc::io : why.code, "The transfer was interrupted."));
}

void local_call::dropped(bool /* begun */) {
  exchange_ = nullptr;
  cancel(fail(errc::internal, "The operation ended without a complete response."));
}

void local_call::upgrade(http::headers, std::shared_ptr<http::upgraded>) {
  cancel(fail(errc::unsupported, "Only an HTTP connection can be upgraded."));
}

task<nothing> local_call::send(chunk data, bool is_last) {
  WEIR_CHECK(status{outcome_});
  input_ = std::move(data);
  input_taken_ = 0;
  is_last_input_ = is_last;
  auto taken = sender_.emplace().get_task();
  feed_handler();
  return taken;
}

void local_call::start_body(http::body_reader reader, std::uint64_t limit) {
  reader_ = std::move(reader);
  input_room_ = limit;
  feed_handler();
}

void local_call::pause_body(bool on) {
  is_paused_ = on;
  feed_handler();
}

void local_call::feed_handler() {
  if (std::exchange(is_feeding_, true))
    return;
  const auto self = shared_from_this();
  while (input_ && reader_.end && !is_paused_) {
    const auto slice = bytes_view{*input_}.subspan(input_taken_, std::min(local_window, input_->size() - input_taken_));
    if (slice.size() > input_room_) {
      std::exchange(reader_, {}).end(fail(errc::too_large, "The upload is too large for this operation."));
    } else if (!slice.empty()) {
      input_room_ -= slice.size();
      input_taken_ += slice.size();
      if (const auto take = reader_.data) // a copy, because the call may end the exchange
        take(slice);
    } else {
      input_ = nullptr;
      if (const auto sender = std::exchange(sender_, {}))
        (*sender)(nothing{});
      if (is_last_input_)
        std::exchange(reader_, {}).end({});
    }
  }
  is_feeding_ = false;
}

void local_call::respond(http::response answer) {
  if (answer.status >= 400)
    return cancel(json::read_problem(answer.status, std::string{as_text(answer.body.view)}));
  const auto self = shared_from_this();
  begin({answer.status, std::move(answer.fields), answer.body.view.size()});
  if (!outcome_)
    return;
  write_body(std::move(answer.body));
  end();
}

void local_call::begin(http::head what) {
  const bool wants_all =
      range_.offset == 0 && (range_.length == 0 || what.length.value_or(UINT64_MAX) <= range_.length);
  if (what.status != 206 && !wants_all)
    return cancel(fail(errc::invalid_range, "This download has no ranges. Leave `offset` and `length` at 0."));
  mark_begun(*exchange_);
  content_type_ = what.fields.get("content-type").value_or("");
  output_left_ = what.length;
  response_(schema::boxed{});
}

bool local_call::write_body(http::owned_bytes data) {
  if (output_size_ > max_local_output || data.view.size() > output_left_.value_or(UINT64_MAX)) {
    abort(fail(errc::internal));
    return false;
  }
  if (output_left_)
    *output_left_ -= data.view.size();
  output_size_ += data.view.size();
  if (!data.view.empty())
    output_.push_back(std::move(data));
  answer_receiver();
  return output_size_ <= local_window;
}

void local_call::end() {
  if (!outcome_)
    return;
  if (output_left_.value_or(0) != 0)
    return abort(fail(errc::internal));
  const auto self = shared_from_this();
  has_ended_ = true;
  detach();
  answer_receiver();
}

void local_call::send_file(http::head what, loop::owned_fd file, std::uint64_t offset, std::uint64_t length,
                           loop::file_observer observer) {
  const auto self = shared_from_this();
  what.length = length;
  begin(std::move(what));
  if (!outcome_)
    return;
  file_ = std::make_shared<loop::owned_fd>(std::move(file));
  file_offset_ = offset;
  file_observer_ = std::move(observer);
  detach();
}

void local_call::on_drain(std::function<void()> what) {
  if (output_.empty())
    what();
  else
    drained_ = std::move(what);
}

task<response_part> local_call::receive() {
  if (file_ && outcome_)
    return read_file_part();
  auto part = receiver_.emplace().get_task();
  answer_receiver();
  if (const auto drained = std::exchange(drained_, {}))
    drained();
  return part;
}

void local_call::answer_receiver() {
  if (!receiver_ || (outcome_ && output_.empty() && !has_ended_))
    return;
  const auto receiver = *std::exchange(receiver_, {});
  output_size_ = 0;
  if (outcome_)
    receiver(response_part{std::exchange(output_, {}), has_ended_, content_type_});
  else
    receiver(outcome_.error());
}

task<response_part> local_call::read_file_part() {
  const auto offset = file_offset_, size = std::min<std::uint64_t>(*output_left_, local_file_part);
  if (file_observer_ && !(file_observer_(offset, size, false) && file_observer_(offset, size, true)))
    return fail(errc::io, "The transfer was interrupted.");
  file_offset_ += size;
  *output_left_ -= size;
  const response_part empty{{}, *output_left_ == 0, content_type_};
  return context_.run_blocking(pool_lane::file, [file = file_, offset, size, empty]() -> result<response_part> {
    auto part = empty;
    bytes data(size);
    WEIR_TRY(const auto got, read_at(file->get(), data, offset, {}));
    if (got != size)
      return fail(errc::io, "The file became shorter while it was sent.");
    part.data.emplace_back(std::move(data));
    return part;
  });
}

} // namespace weir::rpc
