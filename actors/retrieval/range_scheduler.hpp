#pragma once
// Requests the ranges of one download from several providers at once. A range goes to another provider if one fails or
// returns wrong bytes, and also if the reader waits for it while its provider is stalled or leaves most of the link
// unused. A slow link of our own is no reason. Runs in the turns of one actor.
#include "actors/pieces/provider_sources.hpp"
#include "actors/support/domain.hpp"
#include "messages/support/download_meter.hpp"

#include <caf/actor_clock.hpp>

#include <deque>

namespace weir {

/// What the downloads of one actor share. The actor owns it.
struct provider_traffic {
  static constexpr std::uint64_t min_byte_limit = 2 << 20, max_byte_limit = 64 << 20;
  static constexpr std::size_t max_ranges = 48;

  /// A suspect provider is asked only after the others, for five minutes.
  void suspect(const address& provider);
  bool is_suspect(const address& provider) const;
  /// Commits the outcome of a retrieval. errc::none is a success.
  void record(const address& from, const cid& piece, const error& e, const records::facts& details = {});

  caf::scheduled_actor* self = nullptr;
  domain* d = nullptr;
  fetcher_actor fetcher{};
  piece_sources_cache sources{};
  std::map<address, caf::actor_clock::time_point> suspect_until{};
  std::uint64_t byte_limit = max_byte_limit / 2; ///< follows the speed of the link
  std::uint64_t running_bytes = 0, running_ranges = 0;
};

struct planned_range {
  cid piece;
  std::uint64_t offset = 0, length = 0;
  /// Takes a provider's bytes. After an error it is called with those of another provider.
  std::function<status(bytes_view, const address&)> accept{};
  /// After a failure: the place of one block that is still missing. Retrieval checks fetch and verify exactly that.
  std::function<records::facts()> missing_block{};
  std::function<void()> abandon{}; ///< no provider is left
  bool is_verified = true;         ///< by `accept`
  std::size_t wanted = 0;          ///< blocks; a range without any is not requested

  // The scheduler's state.
  std::set<address> tried{}, running{};
  std::map<address, error> failures{}; ///< that were recorded
  address first_provider{};
  bool is_done = false, is_awaited = false;
};

class range_scheduler : public std::enable_shared_from_this<range_scheduler> {
public:
  using range_ptr = std::shared_ptr<planned_range>;

  explicit range_scheduler(provider_traffic& traffic) : traffic_{traffic} {}

  void add(range_ptr range) { queued_.push_back(std::move(range)); }
  /// Starts ranges in the order in which they were added, as far as the limits allow.
  void start_queued();
  /// A reader waits for the range, so it starts in spite of the limits.
  void prioritize(const range_ptr& range);

private:
  std::optional<provider_endpoint> choose_provider(const cid& piece, const std::set<address>& excluded);
  std::size_t load_of(const address& provider) const;
  void request(const range_ptr& range);
  void on_response(const range_ptr& range, const address& from, const result<chunk>& data,
                   std::chrono::milliseconds elapsed);
  /// Judges the providers of an awaited range after each period, until it has arrived.
  void watch(const range_ptr& range, std::chrono::milliseconds period);
  /// Returns whether it has asked another provider for the range.
  bool hedge_if_slow(const range_ptr& range, const download_counts& gained, std::chrono::milliseconds period);
  /// Requests a few bytes from another provider, to learn whether the link can carry more.
  void probe_link(const planned_range& range);
  void note_rate(std::uint64_t size, std::chrono::milliseconds elapsed);
  /// Requests from other providers what only this one is working on.
  void replace_provider(const address& provider);

  provider_traffic& traffic_;
  std::deque<range_ptr> queued_;
  std::vector<range_ptr> active_;
  std::set<address> recorded_successes_;
  std::set<std::pair<address, cid>> recorded_failures_;
  std::chrono::milliseconds slowest_{1000}; ///< of the recent successful requests
  std::uint64_t known_rate_ = 0; ///< bytes a second that the link has carried for one request of this download
  std::set<address> probed_;
  bool has_probe_answered_ = false;
};

} // namespace weir
