#pragma once
// How far the market's events have been read, what could not be read, and which range to request next.
//
// Ranges end below the head, whose events Lotus has not indexed yet, and are at most 360 epochs wide, as gateways
// demand. A range that fails is halved. Where the chain node refuses the past, a binary search finds the oldest epoch
// that it has; what lies before is recorded as a gap.
#include "messages/types/error.hpp"
#include "messages/types/ids.hpp"

#include <optional>

namespace weir {

class event_cursor {
public:
  struct range {
    epoch from, to; ///< both included
  };

  /// Everything up to `read_until` is either read or part of a gap that ends at `gap_until`.
  event_cursor(epoch read_until, epoch gap_until) : read_until_{read_until}, gap_until_{gap_until} {}

  epoch read_until() const { return read_until_; }
  /// The last epoch that could not be read, or `no_epoch`.
  epoch gap_until() const { return gap_until_; }
  /// The chain node has failed several requests in a row, and not for being busy or down.
  bool stuck() const;
  /// No request is open, and there is something to request.
  bool can_request(epoch head) const { return !open_ && read_until_ < head - 1; }

  /// Requires `can_request`. Follow it with `succeeded` or `failed`.
  range request(epoch head);
  void succeeded(epoch head);
  /// Returns true if the next request can be made at once, false if it should wait for the next head.
  bool failed(errc why, epoch head);

  /// Reads everything after `until` again, also if a request is open.
  void rewind(epoch until);
  /// Leaves out history that no deal depends on. That is no gap.
  void skip(epoch until);

private:
  /// The search for the oldest readable epoch, which is above `refused` and at most `readable`.
  struct search {
    epoch start, refused, readable;
  };
  static constexpr epoch_delta max_window = 355; ///< 360 with the overlap

  bool end_search(epoch head);
  void give_up_until(epoch until);

  epoch read_until_, gap_until_;
  epoch floor_{0}; ///< no request starts below it
  epoch_delta window_ = max_window;
  epoch_delta margin_ = 0; ///< the node's limit moves with the head, so a search aims this far past it
  unsigned failures_ = 0;
  std::optional<range> open_;
  std::optional<search> search_;
};

} // namespace weir
