#pragma once
// Counts the time in which this node could try providers: it ran, and it followed the chain. The count is in a local
// table, so a new leader or a rebuilt table starts again, which only delays the failure of a content.
#include "messages/types/ids.hpp"
#include "storage/records/store.hpp"

namespace weir {

class tried_time {
public:
  /// `period` is the length that `calendar_span` measures.
  explicit tried_time(epoch_delta period) : period_{period} {}

  /// Counts the time since the previous tick. A gap, as after a suspend, counts as three days at most.
  status on_tick(records::record_store& store, epoch now, bool is_chain_current);
  /// How far back from `now` the last `period` of counted time reaches. Empty if less has been counted.
  std::optional<epoch_delta> calendar_span(const records::record_store& store, epoch now) const;

private:
  epoch_delta period_;
  epoch counted_until_ = no_epoch;
};

} // namespace weir
