#include "actors/buckets/tried_time.hpp"

#include "actors/model/checks/options.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr const char *tried_time_table = "tried-time", *tried_time_key = "spans";

struct tried_span {
  epoch begin, end;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("begin", s.begin);
    v("end", s.end);
  }
};

struct tried_spans {
  static constexpr std::uint32_t version = 1;
  std::vector<tried_span> spans; ///< the oldest first; each is at least an hour long, and together about one period

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("spans", s.spans);
  }

  /// The epoch after which exactly `period` was counted, or no_epoch.
  epoch start_of_last(epoch_delta period) const {
    for (auto span = spans.rbegin(); span != spans.rend(); ++span) {
      if (span->end - span->begin >= period)
        return span->end - period;
      period -= span->end - span->begin;
    }
    return no_epoch;
  }
};

tried_spans read_tried_spans(const records::record_store& store) {
  const auto row = store.local_find(tried_time_table, tried_time_key).value_or({});
  return row ? records::decode<tried_spans>(*row).value_or({}) : tried_spans{};
}

} // namespace

status tried_time::on_tick(records::record_store& store, epoch now, bool is_chain_current) {
  if (!is_chain_current || counted_until_ == no_epoch) {
    counted_until_ = is_chain_current ? now : no_epoch;
    return {};
  }
  if (now - counted_until_ < epochs_per_hour)
    return {};
  const auto begin = std::max(std::exchange(counted_until_, now), now - repair::max_counted_gap);
  auto counted = read_tried_spans(store);
  std::erase_if(counted.spans, [begin](const tried_span& span) { return span.end > begin; }); // the clock went back
  if (!counted.spans.empty() && counted.spans.back().end == begin)
    counted.spans.back().end = now;
  else
    counted.spans.push_back({begin, now});
  std::erase_if(counted.spans,
                [start = counted.start_of_last(period_)](const tried_span& span) { return span.end < start; });
  const records::local_mutation row{tried_time_table, tried_time_key, records::encode(counted)};
  return store.local_write({&row, 1}, records::durability::lazy);
}

std::optional<epoch_delta> tried_time::calendar_span(const records::record_store& store, epoch now) const {
  const auto start = read_tried_spans(store).start_of_last(period_);
  return start == no_epoch ? std::nullopt : std::optional{std::max(now - start, period_)};
}

} // namespace weir
