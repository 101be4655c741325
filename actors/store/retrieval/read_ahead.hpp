#pragma once
// Fetches neighbouring small blocks of a piece in one range, because each request to a provider costs a round trip.
// It starts only after several requests have moved forward through a piece, so scattered reads download nothing extra.
// The bytes are not verified here: the caller checks each block against its CID. For one thread.
#include "messages/actors/fetch.hpp"

#include <functional>
#include <list>
#include <set>

namespace weir {

class range_read_ahead {
public:
  using callback = std::function<void(const result<chunk>&)>;

  struct ports {
    std::function<void(const fetch_range&, callback)> fetch; ///< must not call back before it returns
    std::function<std::uint64_t(const cid&)> piece_size;     ///< 0 if it is not known
    std::function<void(std::function<void()>)> post;         ///< calls its argument soon, but not before it returns
    std::function<void(std::function<void()>)> expire_later; ///< calls its argument when fetched bytes are too old
  };

  static constexpr std::size_t min_run = 16; ///< requests in a row before it reads ahead
  static constexpr std::uint64_t max_block = 64 << 10, max_gap = 256 << 10, max_window = 4 << 20;
  static constexpr std::size_t max_runs = 16, max_windows = 8;
  static constexpr std::uint64_t min_idle_requests = 256; ///< before a window gives way to another run

  explicit range_read_ahead(ports p) : ports_{std::move(p)} {}

  /// Calls `done` once, after it has returned. A range that is requested again is fetched again, so that a
  /// repeated check of a provider is never answered from memory.
  void fetch(const fetch_range& range, const callback& done);

private:
  /// Requests to one provider that move forward through a piece.
  struct run {
    address provider;
    cid piece;
    std::uint64_t end = 0, requests = 0, requested_bytes = 0;
  };
  struct window {
    fetch_range range;
    chunk data{}; ///< null until it has arrived
    std::set<std::uint64_t> requested_offsets{};
    std::vector<std::pair<fetch_range, callback>> waiting{};
    std::uint64_t last_request = 0; ///< the value of `requests_` when it was last used
  };

  /// Notes the request, and returns how many bytes are worth fetching from its offset on.
  std::uint64_t advance_run(const fetch_range& range);
  /// Returns whether a window may be added for the range, after evicting one if necessary.
  bool make_room(const fetch_range& range);
  void arrived(const std::shared_ptr<window>& w, const result<chunk>& data);
  static void answer_from(const window& w, const fetch_range& range, const callback& done);

  ports ports_;
  std::list<run> runs_;                        ///< most recently used first
  std::list<std::shared_ptr<window>> windows_; ///< newest first
  std::uint64_t requests_ = 0;
};

} // namespace weir
