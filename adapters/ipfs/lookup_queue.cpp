#include "adapters/ipfs/lookup_queue.hpp"

#include <optional>

namespace weir::ipfs {

struct lookup_queue::lookup {
  std::stop_token stop;
  loop::task start;
  loop::milliseconds free_at{};
  std::optional<std::stop_callback<loop::task>> on_stop;
};

void lookup_queue::add(const std::stop_token& stop, loop::task start) {
  auto& added = *waiting_.emplace_back(std::make_shared<lookup>());
  added.stop = stop;
  added.start = std::move(start);
  added.on_stop.emplace(stop, [this] { timer_.start({}, [this] { start_next(); }); });
  start_next();
}

void lookup_queue::start_next() {
  constexpr std::size_t max_running = 48;
  const auto now = loop_.now();
  waiting_.remove_if([](const auto& each) { return each->stop.stop_requested(); });
  running_.remove_if([now](const auto& each) { return each->stop.stop_requested() || now >= each->free_at; });
  while (!waiting_.empty() && running_.size() < max_running) {
    running_.splice(running_.end(), waiting_, std::prev(waiting_.end()));
    running_.back()->free_at = now + std::chrono::seconds{5};
    running_.back()->start();
  }
  if (!waiting_.empty())
    timer_.start(running_.front()->free_at - now, [this] { start_next(); });
}

} // namespace weir::ipfs
