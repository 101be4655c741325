#pragma once
// What the commands that take a name do when it means contents. `id` is the id of one, or a CID. Each function returns
// the exit status.
#include "node/cli/support/shared.hpp"

namespace weir::cli {

inline const option content_owner_option{"owner", "OWNER",
                                         "act on this user's data (operator only); `weir ls` shows the owners"};

/// Sends `entries.forget` with this body and with --dry-run, prints the outcome, and returns it.
result<json::value> forget_path(context& c, const std::string& collection, const std::string& label, json::value body);

/// `weir ls` without an argument.
result<int> list_own_contents(context& c, bool standalone = false);
/// These two describe the pins of a CID that is no content.
result<int> show_content_status(context& c, const std::string& id);
result<int> explain_content(context& c, const std::string& id);
/// These two print their errors.
int offload_contents(context& c, const std::string& id);
int restore_contents(context& c, const std::string& id);

} // namespace weir::cli
