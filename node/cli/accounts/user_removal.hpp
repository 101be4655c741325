#pragma once
// The commands that take a user's access or rights away. Each names the keys of others that this affects.
#include "node/cli/options.hpp"

namespace weir::cli {

command remove_user_command();
command disable_user_command();
command demote_user_command();

} // namespace weir::cli
