#include "adapters/retrieval/download.hpp"

#include "adapters/retrieval/refusal.hpp"
#include "messages/support/retry.hpp"
#include "storage/support/sparse_file.hpp"

#include <fcntl.h>
#include <unistd.h>
#include <uv.h>

namespace weir::retrieval {

namespace {

constexpr std::size_t chunks_per_sync = 8;

/// Trying again can help.
bool passing(errc code) {
  return code == errc::unreachable || code == errc::timeout || code == errc::protocol;
}

/// fdatasync on libuv's pool; `done` on the loop.
struct sync_call {
  uv_fs_t request{};
  std::function<void(int)> done;
  static void run(uv_loop_t* loop, int fd, std::function<void(int)> done) {
    auto* call = new sync_call{{}, std::move(done)};
    call->request.data = call;
    uv_fs_fdatasync(loop, &call->request, fd, [](uv_fs_t* r) {
      std::unique_ptr<sync_call> own{static_cast<sync_call*>(r->data)};
      auto code = static_cast<int>(r->result);
      uv_fs_req_cleanup(r);
      own->done(code);
    });
  }
};

} // namespace

struct download::range_call {
  std::uint64_t chunk = 0;
  std::uint64_t at = 0; ///< where the next byte goes
  std::uint64_t end = 0;
  std::uint64_t begin = 0;
  status problem;
  std::optional<std::uint64_t> served_size;
};

std::shared_ptr<download> download::start(loop::uv_loop& loop, http::client& client, download_request what,
                                          done_function done) {
  auto self = std::make_shared<download>(loop, client, std::move(what), std::move(done));
  if (auto s = self->open(); !s)
    self->finish(s);
  else
    self->fill();
  return self;
}

download::download(loop::uv_loop& loop, http::client& client, download_request what, done_function done)
    : loop_{loop}, client_{client}, what_{std::move(what)}, done_{std::move(done)},
      part_path_{what_.into.string() + ".part"}, marks_path_{what_.into.string() + ".done"} {}

std::uint64_t download::length_of(std::uint64_t chunk) const {
  return std::min(what_.chunk, what_.size - chunk * what_.chunk);
}

/// 0 is nothing and 1 is the whole chunk. A higher mark is one more than the number of complete steps.
std::uint8_t download::mark_of(std::uint64_t chunk) const {
  if (present_[chunk] == length_of(chunk))
    return 1;
  const auto steps = std::min<std::uint64_t>(present_[chunk] / mark_step(), UINT8_MAX - 1);
  return static_cast<std::uint8_t>(steps == 0 ? 0 : steps + 1);
}

void download::set_present(std::uint64_t chunk, std::uint64_t size) {
  received_ += size - std::exchange(present_[chunk], size); // wraps around for a decrease
  unmarked_.insert(chunk);
}

/// One byte a chunk in the file of marks. If either file has another size, the marks are of another download and count
/// for nothing.
status download::open() {
  if (what_.size == 0 || what_.chunk == 0)
    return fail(errc::invalid_argument, "The size and the chunk size of a download must be greater than zero.",
                what_.url);
  WEIR_TRY(part_, open_descriptor(part_path_, O_RDWR | O_CREAT));
  WEIR_TRY(marks_, open_descriptor(marks_path_, O_RDWR | O_CREAT));
  bytes marks(chunks() + 1);
  WEIR_TRY(auto got, read_at(marks_.get(), marks, 0, marks_path_));
  if (got != chunks() || ::lseek(part_.get(), 0, SEEK_END) != static_cast<off_t>(what_.size)) {
    marks.assign(chunks(), 0);
    if (::ftruncate(marks_.get(), 0) != 0)
      return os_error(errno, "The download could not be started", marks_path_);
    WEIR_CHECK(write_all_at(marks_.get(), marks, 0, marks_path_));
  }
  if (::ftruncate(part_.get(), static_cast<off_t>(what_.size)) != 0)
    return os_error(errno, "Disk space for the download could not be allocated", part_path_);
  present_.resize(chunks());
  for (std::uint64_t i = 0; i < chunks(); ++i) {
    if (marks[i] != 1)
      missing_.insert(i);
    if (marks[i] != 0)
      present_[i] = marks[i] == 1 ? length_of(i) : std::min((marks[i] - 1U) * mark_step(), length_of(i) - 1);
    received_ += present_[i];
  }
  return {};
}

void download::fill() {
  if (!outcome_)
    return sync_then_mark(true);
  while (!over_ && outcome_ && !paused_ && !missing_.empty() && running_.size() < what_.parallel) {
    auto chunk = *missing_.begin();
    missing_.erase(missing_.begin());
    fetch(chunk);
  }
  if (!over_ && missing_.empty() && running_.empty())
    sync_then_mark(true);
}

void download::fetch(std::uint64_t chunk) {
  auto c = std::make_shared<range_call>();
  c->chunk = chunk;
  c->begin = c->at = chunk * what_.chunk + present_[chunk];
  c->end = chunk * what_.chunk + length_of(chunk);
  http::client_request r;
  r.url = what_.url;
  r.fields = what_.fields;
  r.range = http::byte_range{c->at, c->end - c->at};
  r.max_body = error_text_limit;
  r.stall_timeout = loop::milliseconds{15'000};
  http::call_events events;
  events.head = [c, url = what_.url, size = what_.size, expects = what_.expects](const http::client_head& h) {
    c->served_size = size_in_answer(h);
    if (expects == served_file::exactly_size && c->served_size.value_or(size) != size)
      c->problem = fail(errc::changed, "The server's file does not have the expected size.",
                        std::to_string(c->served_size.value_or(size)), std::to_string(size));
    else if (h.status != 206)
      c->problem = refused_range(h.status, url);
  };
  auto self = shared_from_this();
  events.data = [self, c](bytes_view data) { self->on_data(*c, data); };
  events.done = [self, chunk, c](status s) { self->on_done(chunk, c, c->problem ? s : c->problem); };
  running_[chunk] = nullptr; // `done` may come before `stream` is back
  auto call = client_.stream(std::move(r), std::move(events));
  if (auto found = running_.find(chunk); found != running_.end())
    found->second = std::move(call);
}

void download::on_data(range_call& c, bytes_view data) {
  if (over_ || !outcome_ || !c.problem)
    return;
  if (data.size() > c.end - c.at) {
    c.problem = fail(errc::protocol, "The server sent more bytes than requested.", what_.url);
    return;
  }
  if (auto s = write_sparse_at(part_.get(), data, c.at, part_path_); !s) {
    c.problem = s;
    return;
  }
  c.at += data.size();
  set_present(c.chunk, c.at - c.chunk * what_.chunk);
  this_run_ += data.size();
  if (this_run_ > what_.break_off_after && !std::exchange(breaking_off_, true))
    loop_.post([self = shared_from_this()] { self->cancel(); });
}

void download::on_done(std::uint64_t chunk, const std::shared_ptr<range_call>& c, status s) {
  running_.erase(chunk);
  if (over_ || !outcome_ || breaking_off_)
    return;
  if (s && c->at != c->end)
    s = fail(errc::protocol, "The server sent fewer bytes than requested.", what_.url);
  if (s) {
    failures_ = 0;
    if (++completed_ % chunks_per_sync == 0)
      sync_then_mark(false);
    fill();
    return;
  }
  if (!is_interruption(s.error().code) || c->at == c->end)
    set_present(chunk, c->begin - chunk * what_.chunk);
  else if (c->at - c->begin >= min_resumed_bytes)
    failures_ = 0;
  missing_.insert(chunk);
  if (!passing(s.error().code) || (!paused_ && ++failures_ >= what_.attempts)) {
    give_up(s.error());
    return;
  }
  if (paused_)
    return;
  const retry_policy retries{.first = what_.first_pause, .max = 64 * what_.first_pause};
  pause_for(retries.delay_after(static_cast<unsigned>(failures_)));
}

void download::pause_for(loop::milliseconds time) {
  paused_ = true;
  if (!timer_)
    timer_ = std::make_unique<loop::timer>(loop_);
  timer_->start(time, [self = shared_from_this()] {
    self->paused_ = false;
    self->fill();
  });
}

void download::sync_then_mark(bool last) {
  if (syncing_)
    return; // `last` comes back when the running one is through
  syncing_ = true;
  std::map<std::uint64_t, std::uint8_t> marks;
  for (const auto chunk : std::exchange(unmarked_, {}))
    marks[chunk] = mark_of(chunk);
  sync_call::run(loop_.raw(), part_.get(), [self = shared_from_this(), marks, last](int code) {
    self->syncing_ = false;
    if (self->over_)
      return;
    if (code < 0) {
      self->finish(os_error(-code, "The download could not be synced to disk", self->part_path_));
      return;
    }
    for (const auto& [chunk, mark] : marks)
      if (auto s = write_all_at(self->marks_.get(), bytes{mark}, chunk, self->marks_path_); !s)
        return self->finish(s);
    if (last && self->unmarked_.empty())
      return self->finish(self->outcome_);
    self->fill();
  });
}

void download::cancel() {
  finish(fail(errc::cancelled, "The download was cancelled.", what_.url));
}

void download::give_up(const error& why) {
  if (over_ || !outcome_)
    return;
  outcome_ = why;
  timer_.reset();
  const auto self = shared_from_this();
  for (const auto& [chunk, call] : std::exchange(running_, {}))
    if (call)
      call->cancel();
  unmarked_.empty() && !syncing_ ? finish(why) : sync_then_mark(true);
}

void download::finish(status s) {
  if (over_)
    return;
  over_ = true;
  auto self = shared_from_this(); // the calls may hold the last references
  timer_.reset();
  auto running = std::move(running_);
  running_.clear();
  for (auto& [chunk, call] : running)
    if (call)
      call->cancel();
  if (s) {
    std::error_code ec;
    std::filesystem::rename(part_path_, what_.into, ec);
    if (ec)
      s = os_error(ec.value(), "The downloaded file could not be renamed", what_.into);
    else
      std::filesystem::remove(marks_path_, ec);
    if (s)
      s = sync_folder(what_.into.parent_path());
  }
  auto done = std::move(done_);
  done_ = nullptr;
  if (done)
    done(std::move(s));
}

} // namespace weir::retrieval
