#include "actors/support/release_permit.hpp"

#include <array>
#include <atomic>
#include <utility>

namespace weir {

namespace {

std::array<std::atomic<std::uint64_t>, std::to_underlying(release_reason::forced) + 1> permit_counts;

} // namespace

std::uint64_t permits_issued(release_reason reason) {
  return permit_counts.at(std::to_underlying(reason)).load(std::memory_order_relaxed);
}

release_permit::release_permit(release_reason reason) : reason_{reason} {
  permit_counts.at(std::to_underlying(reason)).fetch_add(1, std::memory_order_relaxed);
}

} // namespace weir
