#pragma once
// `weir store import-kubo`: copies the blocks, pins and keys of a Kubo repository to a running node.
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> kubo_import_commands();

} // namespace weir::cli
