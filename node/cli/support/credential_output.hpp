#pragma once
// How commands show the expiry of a credential.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

/// The column EXPIRES, with a time or "never".
column expiry_column();
/// Says on standard error when a new credential expires, unless it never does.
void note_expiry(context& c, const json::value& made);
/// As `as_line`, with that note.
api_output as_new_credential(std::string pattern, std::string note = {});

} // namespace weir::cli
