#pragma once
// When each provider is asked for its ask again: some hours after it answered, with growing pauses while it does not.
#include "messages/types/records.hpp"

#include <algorithm>
#include <map>

namespace weir {

struct ask_pauses {
  epoch_delta fresh = 240;     ///< an ask older than this is asked again
  epoch_delta retry_first = 4; ///< for a provider that does not answer, doubled each time
  epoch_delta retry_most = 2880;
};

class ask_times {
public:
  explicit ask_times(const ask_pauses& how = {}) : how_{how} {}

  /// The record has the time only where there was news (`is_worth_keeping`), or that it has to be asked.
  bool due(const provider& p, epoch now) const {
    if (auto failed = silent_.find(p.id); failed != silent_.end())
      return failed->second.at <= now;
    auto answered = answered_.find(p.id);
    bool later = answered != answered_.end() && p.asked_at != no_epoch && answered->second > p.asked_at;
    return (later ? answered->second : p.asked_at) + how_.fresh <= now;
  }
  void answered(const address& id, epoch now) {
    silent_.erase(id);
    answered_[id] = now;
  }
  void failed(const address& id, epoch now) {
    auto& r = silent_[id];
    r.wait = r.wait == 0 ? how_.retry_first : std::min(r.wait * 2, how_.retry_most);
    r.at = now + r.wait;
  }
  /// For a provider without an address that the node can use. Only a change on the chain helps, and those are rare.
  void unusable(const address& id, epoch now) { silent_[id] = {now + how_.retry_most, how_.retry_most}; }

  void read_entry(const address& id, epoch now) { entries_[id] = now; }
  /// A provider that has never answered is retried at its known address, without a call to the chain each time.
  bool needs_entry(const provider& p, epoch now) const {
    auto read = entries_.find(p.id);
    return p.reachable || p.asked_at != no_epoch || p.multiaddrs.empty() || read == entries_.end()
           || read->second + how_.retry_most <= now;
  }

private:
  struct retry {
    epoch at;
    epoch_delta wait = 0;
  };
  ask_pauses how_;
  std::map<address, retry> silent_;
  std::map<address, epoch> answered_; ///< since the start
  std::map<address, epoch> entries_;  ///< when the chain entry was last read
};

} // namespace weir
