#pragma once
// Returns verified ranges of pieces from providers (docs/internals/downloads.md). A range goes to another provider if
// one fails or returns wrong bytes, and also if the caller waits for it while its provider is stalled or leaves most of
// the link unused. A slow link of our own is no reason. A bad copy is reported with the range that failed.
//
// One reader serves one download. It runs in the turns of one actor, and may be destroyed on any thread.
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/piece_reader/provider_traffic.hpp"
#include "messages/support/download_meter.hpp"

#include <deque>

namespace weir {

/// In an encrypted piece it counts in the plain CAR, and its bytes match the piece's root even without `verify`.
struct piece_range {
  cid piece;
  std::uint64_t offset = 0, length = 0;
  /// After an error it is called with the bytes of another provider. Without it, the caller records the success.
  std::function<status(bytes_view, const address&)> verify{};
  /// The `range_facts` to report with a failure. It may be called after the read has ended.
  std::function<records::facts()> describe{};
  std::vector<provider_endpoint> providers{}; ///< replaces those of the records, unless it is empty
  range_fetch fetch{};                        ///< replaces that of the traffic
  bool records_success = true;
  /// One of many ranges that are needed in order. It outlasts short outages, and only the oldest is watched.
  bool is_bulk = false;
  bool is_of_file = false; ///< see `fetch_range`
};

/// What a retrieval check needs to repeat a read. Without a block, a range of a plain piece must be whole CAR frames.
records::facts range_facts(std::uint64_t offset, std::uint64_t length, const cid& block = {});

struct retrieved_range {
  chunk data;
  address provider;
};

class piece_reader;

struct planned_range : piece_range {
  struct attempt {
    address provider;
    error failure{errc::none};
    bool is_recorded = false;
  };

  std::function<void(const result<retrieved_range>&)> done{};
  std::size_t wanted = 0; ///< blocks; a range without any is not requested

  // The reader's state.
  std::shared_ptr<piece_reader> owner{}; ///< set by `read`
  std::vector<attempt> attempts{};
  std::set<address> tried{}, running{};
  unsigned retries = 0;
  bool is_started = false, is_done = false, is_awaited = false;
};

class piece_reader : public std::enable_shared_from_this<piece_reader> {
public:
  using range_ptr = std::shared_ptr<planned_range>;

  /// With `only_providers` it asks no vault, because its reads are evidence about providers.
  explicit piece_reader(provider_traffic& traffic, bool only_providers = false)
      : traffic_{traffic}, only_providers_{only_providers} {}

  /// errc::unreachable if no provider returns the range; the message has the reason of each. Any other error is this
  /// node's own, such as errc::precondition for a missing key.
  task<retrieved_range> read(piece_range range);
  /// Reads the block from the first of its places that has it intact. `options` may set `providers` and `fetch`.
  /// errc::not_found if no place has a provider, and errc::unreachable for every other failure.
  task<chunk> read_block(cid block, std::vector<block_place> places, piece_range options = {});

  /// Queues a range that is read ahead.
  void add(range_ptr range) { queued_.push_back(std::move(range)); }
  /// Starts ranges in the order in which they were added, as far as the limits allow.
  void start_queued();
  /// The caller waits for the range, so it starts in spite of the limits.
  void prioritize(const range_ptr& range);

private:
  struct provider_state {
    std::size_t load = 0;   ///< open requests, including those that another provider has overtaken
    std::uint64_t rate = 0; ///< bytes a second of its last large range
  };

  std::optional<provider_endpoint> choose_provider(const piece_range& range, const std::set<address>& excluded);
  task<chunk> fetch(const piece_range& range, const provider_endpoint& from, std::uint64_t length) const;
  void request(const range_ptr& range);
  void on_response(const range_ptr& range, const address& from, const result<chunk>& data,
                   std::chrono::milliseconds elapsed);
  void on_failure(const range_ptr& range, const address& from, const error& e);
  void record_failure(const piece_range& range, planned_range::attempt& failed) const;
  void retry_or_fail(const range_ptr& range);
  void finish(const range_ptr& range, const result<retrieved_range>& outcome);
  /// Judges the providers of an awaited range after each period, until it has arrived.
  void watch(const range_ptr& range, std::chrono::milliseconds period);
  /// Returns whether the next period is longer, as it is after asking another provider for the range.
  bool hedge_if_slow(const range_ptr& range, const download_counts& gained, std::chrono::milliseconds period);
  /// Requests a few bytes from another provider, to learn whether the link can carry more.
  void probe_link(const planned_range& range);
  /// Requests from other providers what only this one is working on.
  void replace_provider(const address& provider);

  provider_traffic& traffic_;
  bool only_providers_;
  std::deque<range_ptr> queued_;
  std::vector<std::weak_ptr<planned_range>> active_; ///< oldest first; their requests own them
  std::map<address, provider_state> providers_;
  std::set<address> recorded_successes_, probed_;
  std::set<std::tuple<address, cid, errc>> recorded_failures_;
  std::chrono::milliseconds slowest_{1000}; ///< of the recent successful requests
  std::chrono::milliseconds busy_time_{0};  ///< of all successful requests
  std::uint64_t known_rate_ = 0; ///< bytes a second that the link has carried for one request of this download
  bool has_delivered_ = false, has_probe_answered_ = false;
};

} // namespace weir
