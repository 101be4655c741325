#include "node/operations/conditions/shared_reading.hpp"

namespace weir::api {

void shared_reading::refresh(clock::duration max_age, std::function<void()> done) {
  constexpr std::chrono::milliseconds slow{50};
  constexpr std::chrono::seconds max_reuse{60};
  constexpr int reuse_factor = 50;
  if (last_duration_ > slow)
    max_age = std::max(max_age, std::min<clock::duration>(reuse_factor * last_duration_, max_reuse));
  const auto now = clock::now();
  if ((has_run_ && now - ended_ < max_age) || (is_running_ && now - started_ > max_wait))
    return done();
  of_next_run_.push_back(std::move(done));
  if (!timer_.active())
    timer_.start(max_wait, [this] { release_all(); });
  if (!is_running_)
    run();
}

void shared_reading::run() {
  is_running_ = true;
  started_ = clock::now();
  of_this_run_ = std::exchange(of_next_run_, {});
  start_().then([weak = weak_from_this()](const result<nothing>&) {
    if (const auto self = weak.lock())
      self->finish();
  });
}

void shared_reading::finish() {
  is_running_ = false;
  has_run_ = true;
  ended_ = clock::now();
  last_duration_ = ended_ - started_;
  const auto waiting = std::exchange(of_this_run_, {});
  timer_.stop();
  if (!of_next_run_.empty()) {
    timer_.start(max_wait, [this] { release_all(); });
    run();
  }
  for (const auto& done : waiting)
    done();
}

void shared_reading::release_all() {
  for (auto* list : {&of_this_run_, &of_next_run_})
    for (const auto& done : std::exchange(*list, {}))
      done();
}

} // namespace weir::api
