#pragma once
// Recognizes common mistakes, and names the command that does what was meant.
#include "actors/support/shell_word.hpp"
#include "node/cli/context.hpp"

namespace weir::cli {

/// For `weir rm`: errc::not_found with the right command if the text names a collection or a path in one.
status check_is_not_in_collection(context& c, const std::string& text);
/// For a name that the node does not know: errc::not_found with the stored name if it is the path of a local file.
status check_is_no_local_path(context& c, const std::string& text);
/// Replaces the error for an unknown collection with that of `resolve`, which tells the operator whose it is.
error with_collection_hint(context& c, error e);
/// Warns after a command has created a credential for an --owner who may be mistyped. Owners need no account.
void warn_of_unknown_owner(context& c);

} // namespace weir::cli
