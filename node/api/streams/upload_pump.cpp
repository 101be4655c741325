#include "node/api/streams/upload_pump.hpp"

namespace weir::api {

void upload_pump::open(task<chunk_sink> sink) {
  std::move(sink).then([me = shared_from_this(), held = hold_waiters()](result<chunk_sink> opened) {
    if (!opened)
      return me->stop(opened.error());
    me->sink_ = *std::move(opened);
    me->advance();
  });
}

void upload_pump::write(bytes_view data) {
  size_ += data.size();
  while (!data.empty() && outcome_) {
    if (size_ > small_size)
      buffer_.reserve(chunk_size_);
    const auto piece = data.first(std::min(data.size(), chunk_size_ - buffer_.size()));
    buffer_.insert(buffer_.end(), piece.begin(), piece.end());
    data = data.subspan(piece.size());
    if (buffer_.size() == chunk_size_)
      flush();
  }
}

chunk upload_pump::take_rest() {
  return std::make_shared<const bytes>(std::exchange(buffer_, {}));
}

void upload_pump::flush() {
  if (buffer_.empty() || !outcome_)
    return;
  queued_.push_back(take_rest());
  advance();
}

void upload_pump::stop(const error& why) {
  if (outcome_)
    outcome_ = why;
  queued_.clear();
  advance();
}

bool upload_pump::has_reached(std::size_t max_in_flight) const {
  return !outcome_ || (sink_ && queued_.empty() && in_flight_ <= max_in_flight);
}

task<nothing> upload_pump::wait(std::size_t max_in_flight) {
  if (has_reached(max_in_flight))
    return to_result(outcome_);
  return hold_waiters()->emplace_back(waiter{max_in_flight}).done.get_task();
}

std::shared_ptr<upload_pump::waiter_list> upload_pump::hold_waiters() {
  auto held = waiters_.lock();
  if (!held)
    waiters_ = held = std::make_shared<waiter_list>();
  return held;
}

/// A sink or a waiter can call the pump again, and a waiter can release it.
void upload_pump::advance() {
  const auto me = shared_from_this();
  const auto waiters = hold_waiters();
  while (sink_ && !queued_.empty() && in_flight_ < window_) {
    auto next = std::move(queued_.front());
    queued_.pop_front();
    ++in_flight_;
    sink_(std::move(next)).then([me, waiters](const result<nothing>& written) {
      --me->in_flight_;
      written ? me->advance() : me->stop(written.error());
    });
  }
  for (auto& waiting : std::exchange(*waiters, {}))
    has_reached(waiting.max_in_flight) ? waiting.done(to_result(outcome_)) : waiters->push_back(std::move(waiting));
  if (const auto receiver = receiver_.lock(); receiver && !outcome_)
    (*receiver)(outcome_.error());
}

task<nothing> upload_pump::receive(const http::exchange_ptr& x, std::function<status(bytes_view)> feed) {
  if (!outcome_)
    return outcome_.error();
  const auto done = std::make_shared<task_promise<nothing>>();
  receiver_ = done;
  auto data = [me = shared_from_this(), x, done, feed = std::move(feed)](bytes_view piece) {
    if (!me->outcome_)
      return;
    me->receiver_.reset(); // its end may destroy what `feed` is using
    if (!feed)
      me->write(piece);
    else if (const auto fed = feed(piece); !fed)
      me->stop(fed.error());
    me->receiver_ = done;
    if (!me->outcome_)
      return (*done)(me->outcome_.error());
    if (!me->congested())
      return;
    x->pause();
    me->sent().then([x](const result<nothing>&) { x->resume(); });
  };
  auto end = [me = shared_from_this(), done](const status& received) {
    if (!received)
      me->stop(received.error());
    (*done)(to_result(me->outcome_));
  };
  x->read({std::move(data), std::move(end)});
  return done->get_task();
}

chunk_sink upload_file::sink(const context& c) const {
  return [c, to = *this](chunk data) {
    if (c.on_http_thread())
      c.node->uploads.find(to.upload.value); // marks it as in use
    return c.ask(slow_ask_time, c.node->actors.content, write_file{to.upload, to.file, std::move(data)});
  };
}

task<imported_file> upload_file::close(context c, std::shared_ptr<upload_pump> pump) const {
  close_file last{upload, file};
  pump->flush();
  WEIR_AWAIT_RESULT(const auto written, pump->drained());
  last.abandon = !written;
  WEIR_AWAIT_RESULT(auto closed, ask_actor(c.self, slow_ask_time, c.node->actors.content, last));
  co_return written ? std::move(closed) : written.error();
}

task<nothing> response_drained(const http::exchange_ptr& x) {
  const task_promise<nothing> done;
  x->on_drain([done] { done(nothing{}); });
  return done.get_task();
}

} // namespace weir::api
