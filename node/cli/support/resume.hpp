#pragma once
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

/// Resumes a paused node, and says what the rules of its collections will remove.
command resume_command();

} // namespace weir::cli
