#pragma once
// The question before a command does what cannot be undone.
#include "node/cli/context.hpp"

namespace weir::cli {

/// The option --yes of a command that calls `confirm`.
option yes_option(std::string help);

/// Succeeds with --yes or --dry-run, or if the user answers yes at a terminal. `effect` is one or more sentences that
/// say what the command would do. errc::usage without a terminal, and errc::cancelled for any other answer.
status confirm(context& c, const std::string& effect, const std::string& subject = {});

} // namespace weir::cli
