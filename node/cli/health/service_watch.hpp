#pragma once
// `weir alert service`, which the systemd units run after the node has become ready and after it has ended. It tells
// the desktop and `alert-url` when the node cannot start, which the node itself cannot do. What it has told is kept in
// the unit's runtime folder, so a restart every five seconds repeats it once a day.
#include "node/cli/context.hpp"

namespace weir::cli {

command service_watch_command();

} // namespace weir::cli
