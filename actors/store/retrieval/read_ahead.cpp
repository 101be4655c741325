#include "actors/store/retrieval/read_ahead.hpp"

#include <algorithm>
#include <utility>

namespace weir {

void range_read_ahead::fetch(const fetch_range& range, const callback& done) {
  ++requests_;
  const auto worth_fetching = advance_run(range);
  const auto found = std::ranges::find_if(windows_, [&](const auto& w) {
    return w->range.from.provider == range.from.provider && w->range.piece == range.piece
           && w->range.offset <= range.offset && range.offset + range.length <= w->range.offset + w->range.length;
  });
  if (found != windows_.end()) {
    const auto& w = *found;
    w->last_request = requests_;
    if (!w->requested_offsets.insert(range.offset).second)
      return ports_.fetch(range, done);
    if (w->data) // an answer at once would nest the calls for all blocks of a long read
      ports_.post([w, range, done] { answer_from(*w, range, done); });
    else
      w->waiting.emplace_back(range, done);
    return;
  }
  if (worth_fetching <= range.length)
    return ports_.fetch(range, done);
  const auto piece_size = ports_.piece_size(range.piece);
  if (piece_size <= range.offset + range.length || !make_room(range))
    return ports_.fetch(range, done);
  const auto w = windows_.emplace_front(std::make_shared<window>(window{range, {}, {range.offset}, {{range, done}}}));
  w->last_request = requests_;
  w->range.length = static_cast<std::uint32_t>(std::min(worth_fetching, piece_size - range.offset));
  ports_.fetch(w->range, [this, w](const result<chunk>& data) { arrived(w, data); });
}

/// A window that another run is using stays. Otherwise more runs than windows would evict each other's, and every
/// request would download a whole window.
bool range_read_ahead::make_room(const fetch_range& range) {
  if (windows_.size() < max_windows)
    return true;
  const auto evicted = std::find_if(windows_.rbegin(), windows_.rend(), [&](const auto& w) {
    const bool is_passed = w->range.from.provider == range.from.provider && w->range.piece == range.piece
                           && w->range.offset <= range.offset
                           && range.offset <= w->range.offset + w->range.length + max_gap;
    return w->data && (is_passed || requests_ - w->last_request >= min_idle_requests);
  });
  if (evicted == windows_.rend())
    return false;
  windows_.erase(std::next(evicted).base());
  return true;
}

std::uint64_t range_read_ahead::advance_run(const fetch_range& range) {
  constexpr std::uint64_t growth = 4;
  const auto end = range.offset + range.length;
  const auto found = std::ranges::find_if(runs_, [&](const run& r) {
    return r.provider == range.from.provider && r.piece == range.piece && range.offset <= r.end + max_gap
           && r.end <= end + max_gap;
  });
  if (found != runs_.end())
    runs_.splice(runs_.begin(), runs_, found);
  else
    runs_.push_front({range.from.provider, range.piece});
  if (runs_.size() > max_runs)
    runs_.pop_back();
  auto& current = runs_.front();
  if (end <= current.end) // overtaken by a parallel request, or repeated
    return 0;
  current.end = end;
  current.requested_bytes += range.length;
  if (++current.requests <= min_run || range.length > max_block)
    return 0;
  return std::min(max_window, std::max(max_block, growth * current.requested_bytes));
}

void range_read_ahead::arrived(const std::shared_ptr<window>& w, const result<chunk>& data) {
  const auto waiting = std::exchange(w->waiting, {});
  if (data && *data && (*data)->size() == w->range.length) {
    w->data = *data;
    ports_.expire_later([this, weak = std::weak_ptr{w}] { windows_.remove(weak.lock()); });
    for (const auto& [range, done] : waiting)
      answer_from(*w, range, done);
    return;
  }
  windows_.remove(w);
  runs_.remove_if([&](const run& r) { return r.provider == w->range.from.provider && r.piece == w->range.piece; });
  // The wanted blocks may be readable although their neighbours are not. A second timeout would delay the failover.
  const bool is_timeout = !data && data.error().code == errc::timeout;
  for (const auto& [range, done] : waiting)
    is_timeout ? done(data) : ports_.fetch(range, done);
}

void range_read_ahead::answer_from(const window& w, const fetch_range& range, const callback& done) {
  const auto part = bytes_view{*w.data}.subspan(range.offset - w.range.offset, range.length);
  done(chunk{std::make_shared<const bytes>(part.begin(), part.end())});
}

} // namespace weir
