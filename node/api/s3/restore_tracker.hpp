#pragma once
// The restores that RestoreObject has started on this node, for the header x-amz-restore. HTTP thread only.
#include "messages/types/ids.hpp"

#include <deque>
#include <set>

namespace weir::api::s3 {

class restore_tracker {
public:
  static constexpr std::size_t max_running = 1000, max_finished = 10'000;

  bool is_full() const { return running_.size() >= max_running; }
  bool is_running(const content_id& id) const { return running_.contains(id); }
  /// Only the last `max_finished` are remembered.
  bool has_finished(const content_id& id) const { return finished_.contains(id); }

  void start(const content_id& id) { running_.insert(id); }
  void finish(const content_id& id) {
    running_.erase(id);
    if (finished_.insert(id).second)
      finish_order_.push_back(id);
    if (finish_order_.size() > max_finished) {
      finished_.erase(finish_order_.front());
      finish_order_.pop_front();
    }
  }

private:
  std::set<content_id> running_, finished_;
  std::deque<content_id> finish_order_;
};

} // namespace weir::api::s3
