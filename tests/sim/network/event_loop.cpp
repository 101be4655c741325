// Replaces the event loops of adapters/loop, and what the program does on libuv's threads.
#include "adapters/loop/aside.hpp"
#include "tests/sim/network/task_queue.hpp"

#include <uv.h>

namespace weir::sim {

namespace {

struct loop_state {
  std::shared_ptr<task_queue> tasks = std::make_shared<task_queue>();
  std::size_t max_posted = 0;
  thread* runner = nullptr;
  std::map<std::size_t, loop::task> closers;
  std::size_t closers_added = 0;
  bool is_closed = false;

  void close() {
    while (!closers.empty())
      closers.extract(std::prev(closers.end())).mapped()();
    tasks->close();
    is_closed = true;
  }
};

struct timer_state {
  std::shared_ptr<task_queue> tasks;
  task_queue::timer_id id;

  void start(loop::milliseconds after, loop::task what, loop::milliseconds repeat) {
    tasks->cancel(id);
    id = tasks->post_at(wakeup::by_length(now() + after), [this, what = std::move(what), repeat] {
      if (repeat.count() > 0)
        start(repeat, what, repeat);
      what();
    });
  }
};

/// `uv_loop::raw` returns the queue in place of libuv's loop.
task_queue& queue_behind(uv_loop_s* raw) {
  return *reinterpret_cast<task_queue*>(raw);
}

} // namespace

std::shared_ptr<task_queue> queue_of(const loop::uv_loop& owner) {
  return queue_behind(owner.raw()).shared_from_this();
}

} // namespace weir::sim

namespace weir::loop {

struct uv_loop::impl : sim::loop_state {};
struct timer::impl : sim::timer_state {};

uv_loop::uv_loop(std::string /* name */, std::size_t max_posted) : impl_{std::make_unique<impl>()} {
  impl_->max_posted = max_posted;
}

uv_loop::~uv_loop() {
  stop();
}

void uv_loop::start() {
  impl_->runner = sim::start_thread([this] { impl_->tasks->run_until(impl_->is_closed); });
}

bool uv_loop::post(task what) {
  return impl_->tasks->size() < impl_->max_posted && wake(std::move(what));
}

bool uv_loop::wake(task what) {
  return impl_->tasks->post(std::move(what));
}

bool uv_loop::run(const task& what) {
  if (on_thread()) {
    what();
    return true;
  }
  const auto call = [&what] {
    what();
    sim::wake(&what);
  };
  return wake(call) && sim::wait_on(&what);
}

bool uv_loop::on_thread() const {
  return sim::current_thread() == impl_->runner;
}

milliseconds uv_loop::now() const {
  return std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
}

std::size_t uv_loop::at_stop(task what) {
  impl_->closers.emplace(++impl_->closers_added, std::move(what));
  return impl_->closers_added;
}

void uv_loop::forget(std::size_t registration) {
  impl_->closers.erase(registration);
}

void uv_loop::stop() {
  if (impl_->runner == nullptr)
    return impl_->close();
  wake([this] { impl_->close(); });
  sim::join(impl_->runner);
  impl_->runner = nullptr;
}

uv_loop_s* uv_loop::raw() const {
  return reinterpret_cast<uv_loop_s*>(impl_->tasks.get());
}

timer::timer(uv_loop& owner) : impl_{new impl{{sim::queue_of(owner), {}}}} {}

timer::~timer() {
  stop();
  delete impl_;
}

void timer::start(milliseconds after, task what, milliseconds repeat) {
  impl_->start(after, std::move(what), repeat);
}

void timer::stop() {
  impl_->tasks->cancel(impl_->id);
}

bool timer::active() const {
  return impl_->tasks->is_pending(impl_->id);
}

void aside(uv_loop& owner, task work, task done) {
  owner.wake([work = std::move(work), done = std::move(done)] {
    work();
    done();
  });
}

} // namespace weir::loop

extern "C" {

int uv_fs_fdatasync(uv_loop_t* owner, uv_fs_t* request, uv_file, uv_fs_cb done) {
  request->result = 0;
  weir::sim::queue_behind(owner).post([request, done] { done(request); });
  return 0;
}
void uv_fs_req_cleanup(uv_fs_t*) {}
}
