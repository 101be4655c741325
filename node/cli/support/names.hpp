#pragma once
// Lets a name or an unambiguous prefix stand for an id or a CID in every command. The placeholder of an argument or
// option (INSTANCE, JOB, CONTENT, ...) says what to look up. A complete id wins and is not looked up; a name wins over
// a prefix. A command that has --dry-run is destructive and accepts no prefixes.
#include "node/cli/context.hpp"

namespace weir::cli {

/// Replaces the names and prefixes on the command line, then runs the command.
result<int> run_with_names(context& c);

} // namespace weir::cli
