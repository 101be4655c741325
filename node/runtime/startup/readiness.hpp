#pragma once
// The readiness protocol of systemd, with which `systemctl start` returns once the node listens.

namespace weir {

/// Does nothing unless NOTIFY_SOCKET is set.
void notify_ready();

} // namespace weir
