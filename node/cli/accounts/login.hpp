#pragma once
// The end of `weir user login` and `weir user register`: prints the session's token, or saves a lasting key.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

inline const option save_login_option{
    "save", "", "save the node's address and a key that does not expire for later commands, and print no token",
    false,  {}, not_sent};

result<int> log_in(context& c, const api_request& request);

} // namespace weir::cli
