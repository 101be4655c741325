#pragma once
// When a sink sends a refused batch again in two halves.
#include "messages/types/result.hpp"

namespace weir::folder_sync {

/// The disk admits a batch as a whole, and the records of many tiny files take megabytes.
inline bool may_fit_in_halves(const error& refusal, std::size_t files) {
  constexpr std::size_t max_unsplit_files = 100;
  return refusal.code == errc::disk_full && files > max_unsplit_files;
}

} // namespace weir::folder_sync
