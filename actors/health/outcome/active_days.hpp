#pragma once
// Finds the days on which the node has run for a quarter of an hour. It has no clock and does no I/O.
#include "messages/types/ids.hpp"

#include <vector>

namespace weir::health {

/// The days since 1970, in UTC.
std::int64_t day_number(unix_ms time);

class active_days {
public:
  static constexpr std::int64_t min_running_ms = 15 * 60'000;

  /// Adds running time that ends at `now`, and returns the days that count from now on.
  std::vector<std::int64_t> advance(std::int64_t elapsed_ms, unix_ms now);
  /// Since this object was made. Store it when that changes, or a kill would count a day twice.
  std::uint64_t counted() const { return counted_; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("days", s.days_);
  }

private:
  struct day {
    std::int64_t number = 0, running_ms = 0;

    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("number", s.number);
      v("running", s.running_ms);
    }
  };

  /// The last few, because the time comes from the clock while the chain is silent, and the two may differ.
  std::vector<day> days_;
  std::uint64_t counted_ = 0;
};

} // namespace weir::health
