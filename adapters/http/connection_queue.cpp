#include "adapters/http/connection_queue.hpp"

#include <algorithm>

namespace weir::http {

void connection_queue::add(request_id id, std::string host, std::function<void()> start) {
  entry request{id, std::move(host), std::move(start)};
  if (can_start(request.host))
    run(request);
  else
    waiting_.push_back(std::move(request));
}

void connection_queue::remove(request_id id) {
  auto ended = running_.extract(id);
  if (!ended) {
    waiting_.remove_if([id](const entry& request) { return request.id == id; });
    return;
  }
  if (--running_per_host_[ended.mapped()] == 0)
    running_per_host_.erase(ended.mapped());
  auto next =
      std::find_if(waiting_.begin(), waiting_.end(), [this](const entry& request) { return can_start(request.host); });
  if (next == waiting_.end())
    return;
  auto request = std::move(*next);
  waiting_.erase(next);
  run(request);
}

bool connection_queue::can_start(const std::string& host) const {
  if (max_total_ != 0 && running_.size() >= max_total_)
    return false;
  auto count = running_per_host_.find(host);
  return max_per_host_ == 0 || count == running_per_host_.end() || count->second < max_per_host_;
}

void connection_queue::run(const entry& request) {
  running_.emplace(request.id, request.host);
  ++running_per_host_[request.host];
  request.start();
}

} // namespace weir::http
