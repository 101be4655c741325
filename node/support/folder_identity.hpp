#pragma once
// Lets two processes find out whether a path names the same folder for both.
#include <string>

namespace weir {

/// The kernel's boot id, and the folder's device and inode, each followed by a colon. If this user may not see the
/// folder, it is only the boot id, and so a prefix of what another user of the machine gets.
std::string folder_identity(const std::string& path);

} // namespace weir
