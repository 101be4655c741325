#pragma once
// What the piece readers of one actor share: the way to the providers, and what is known about them.
#include "actors/support/domain.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/actors/fetch.hpp"

#include <map>

namespace weir {

/// Requests a range from one provider. It returns exactly the requested length, or an error.
using range_fetch = std::function<task<chunk>(const fetch_range&)>;

/// Reads from one provider and reports nothing, as a retrieval check needs. `timeout` limits the total time.
task<chunk> read_copy(caf::scheduled_actor* self, const fetcher_actor& fetcher, const fetch_range& range,
                      std::chrono::milliseconds timeout = own_timeout);

/// Reads from a warm provider, which knows the piece as `served` and lacks the zeros after `size` bytes.
task<chunk> read_warm_copy(range_fetch fetch, fetch_range range, cid served, std::uint64_t size);

struct provider_traffic {
  using time_point = std::chrono::steady_clock::time_point;
  static constexpr std::uint64_t min_byte_limit = 2 << 20, max_byte_limit = 64 << 20;
  static constexpr std::size_t max_ranges = 48;

  /// Takes the providers from the records, and commits the outcomes.
  static provider_traffic of_actor(caf::scheduled_actor* self, const domain& d, const fetcher_actor& fetcher);
  /// The same, with the vaults among the sources. No read that the release gate relies on may use it.
  static provider_traffic with_vaults(caf::scheduled_actor* self, const domain& d, const fetcher_actor& fetcher);

  /// A suspect provider is asked only after the others, for five minutes.
  void suspect(const address& provider) { suspect_until[provider] = now() + std::chrono::minutes{5}; }
  bool is_suspect(const address& provider) const;

  range_fetch fetch{};
  std::function<time_point()> now{};
  std::function<void(std::chrono::milliseconds, std::function<void()>)> call_after{};
  std::function<std::vector<provider_endpoint>(const cid& piece)> sources{}; ///< best record first
  /// These commit `count_retrieval` and `confirm_failure`. Readers report nothing if `record` is null.
  std::function<void(const address&, const cid& piece, const error&, const records::facts&)> record{};
  std::function<void(const address&, const error&)> confirm{};

  std::map<address, time_point> suspect_until{};
  std::uint64_t byte_limit = max_byte_limit / 2; ///< follows the speed of the link
  std::uint64_t running_bytes = 0, running_ranges = 0;
};

} // namespace weir
