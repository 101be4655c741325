#include "messages/support/latency.hpp"

#include <algorithm>

namespace weir {

void latency_histogram::observe(clock::duration elapsed) {
  const auto seconds = std::chrono::duration<double>{elapsed}.count();
  const auto bucket = std::lower_bound(latency_bounds.begin(), latency_bounds.end(), seconds) - latency_bounds.begin();
  counts_[static_cast<std::size_t>(bucket)].fetch_add(1, std::memory_order_relaxed);
  ticks_.fetch_add(elapsed.count(), std::memory_order_relaxed);
}

latency_histogram::totals latency_histogram::snapshot() const {
  totals out;
  for (std::size_t i = 0; i < latency_bounds.size(); ++i) {
    out.count += counts_[i].load(std::memory_order_relaxed);
    out.at_most[i] = out.count;
  }
  out.count += counts_.back().load(std::memory_order_relaxed);
  out.seconds = std::chrono::duration<double>{clock::duration{ticks_.load(std::memory_order_relaxed)}}.count();
  return out;
}

latency_histogram& journal_latency() {
  static latency_histogram histogram;
  return histogram;
}

} // namespace weir
