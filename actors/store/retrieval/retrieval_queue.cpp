#include "actors/store/retrieval/retrieval_queue.hpp"

#include <utility>

namespace weir {

void retrieval_queue::request(const cid& block, starter start, callback done) {
  if (bytes cached; recent_.get(block, cached))
    return done(std::move(cached));
  if (requests_ >= limits_.requests)
    return done(fail(errc::overloaded, "Too many reads are waiting for providers. Retry later.", block.text(),
                     std::to_string(limits_.requests)));
  ++requests_;
  const auto [entry, is_new] = retrievals_.try_emplace(cid::v1(codec::raw, block.multihash()));
  entry->second.waiting.push_back(std::move(done));
  if (!is_new)
    return;
  entry->second.start = std::move(start);
  queued_.push_back(entry->first);
  start_queued();
}

void retrieval_queue::start_queued() {
  if (std::exchange(starting_, true))
    return; // A retrieval ended while it was being started, and the loop below is still running.
  while (active_ < limits_.active && !queued_.empty()) {
    const auto key = std::move(queued_.front());
    queued_.pop_front();
    ++active_;
    const auto start = std::move(retrievals_.at(key).start);
    start([this, key](const result<bytes>& block) { finished(key, block); });
  }
  starting_ = false;
}

void retrieval_queue::finished(const cid& key, const result<bytes>& block) {
  const auto waiting = std::move(retrievals_.extract(key).mapped().waiting);
  --active_;
  requests_ -= waiting.size();
  if (block)
    recent_.put(key, *block);
  for (const auto& done : waiting)
    done(block);
  start_queued();
}

} // namespace weir
