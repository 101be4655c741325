#pragma once
// A power cut may leave any part of what the local tables did not sync, and a
// disk may lose what they did. The store opens what is left of them, without
// this row: who can make rows again does so when it is gone, and then writes it.
#include <string_view>

namespace weir::records {

/// Its value: what has not been made again yet, empty when all has.
inline constexpr std::string_view local_mark_table = "ledger-state", local_mark = "begun";
inline constexpr std::string_view pins_are_left = "pins";

} // namespace weir::records
