#pragma once
// Decides which transfers may use the node's link now. It has no clock and does no I/O.
// The rules are in docs/internals/transfers.md.
#include "actors/model/transfers/link_estimator.hpp"
#include "actors/model/transfers/transfer_demand.hpp"
#include "actors/support/uplink.hpp"

#include <deque>
#include <map>
#include <string>
#include <vector>

namespace weir {

class transfer_schedule {
public:
  explicit transfer_schedule(link_estimator link) : link_{link} {}

  /// Adds the demand or updates it, unless it has started.
  void request(const std::string& key, const transfer_demand& demand);
  /// Adds a transfer that runs without a turn: one that was granted under another key, or before a restart.
  void add_running(const std::string& key, const transfer_demand& demand, std::uint64_t sent);
  /// `sent` includes repeated bytes.
  void set_progress(const std::string& key, std::uint64_t sent, bool is_complete);
  void remove(const std::string& key);

  void pass_time(std::chrono::milliseconds elapsed) { time_ += elapsed; }
  /// Measures the link from the reported progress, and starts what fits. Returns the keys that have started.
  std::vector<std::string> advance(bool is_disk_short);

  /// How many copies of the demand may be sent; 0 while it waits.
  std::uint32_t granted(const std::string& key) const;
  /// Whether the transfer has started, and has sent nothing for so long that it does not hold the link.
  bool is_idle(const std::string& key) const;
  /// Whether a transfer holds the link, so that `advance` should be called again soon.
  bool is_busy() const;
  transfer_backlog backlog() const;
  const link_estimator& link() const { return link_; }

private:
  struct transfer {
    transfer_demand demand;
    std::uint32_t granted = 1;
    std::uint64_t sent = 0, left = 0;
    bool is_short = false;
    std::uint64_t moved = 0; ///< of `sent`, since it was added
    std::chrono::milliseconds started_at{}, moved_at{};
  };
  using waiting_map = std::map<std::string, transfer_demand>;

  std::uint64_t current_rate() const;
  std::uint64_t bytes_in(std::chrono::seconds time) const;
  bool is_idle(const transfer& t) const;
  bool holds_link(const transfer& t) const;
  bool is_short(const transfer_demand& demand) const;
  bool reaches_full_rate(const transfer& t) const;
  std::uint64_t short_room(transfer_kind kind) const;
  bool has_slot(const transfer_demand& demand) const;
  bool keeps_time_limits(const transfer_demand& demand, bool is_probe) const;
  /// Returns the key of the demand that it has started, or an empty one.
  std::string start_next(bool is_disk_short);
  std::string start(waiting_map::iterator waiting, bool is_whole);

  link_estimator link_;
  waiting_map waiting_;
  std::map<std::string, transfer> running_;
  std::chrono::milliseconds time_{};
  std::uint64_t sent_ = 0;
  std::deque<link_observation> recent_; ///< one for each second, for the rate that is shown
  std::uint64_t overtaken_ = 0;         ///< the bytes of short transfers that have gone out of turn since the last turn
};

} // namespace weir
