#pragma once
// Settings of the copy checker and the transfer monitor.
#include "messages/types/ids.hpp"

#include <chrono>
#include <cstddef>

namespace weir {

inline constexpr epoch_delta epochs_per_hour = epochs_per_day / 24;

struct copy_check_options {
  bool scheduled = true;                             ///< false: copies are checked only before an offload
  std::size_t blocks = 2;                            ///< random blocks fetched from each provider in one check
  epoch_delta interval = 7 * epochs_per_day;         ///< between checks of a deal that passes them
  epoch_delta replace_after = 7 * epochs_per_day;    ///< of failed checks or of a faulty sector
  epoch_delta replacement_gap = 30 * epochs_per_day; ///< between two such replacements of one piece
};

struct transfer_options {
  epoch_delta stall_after = epochs_per_hour; ///< without a byte; 0: a transfer is never given up
  /// Real time for which a stall must last in addition, because the chain's clock can jump.
  std::chrono::milliseconds confirm_after{5000};
};

} // namespace weir
