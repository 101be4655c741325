#pragma once
// A file or folder with its permissions and times, or with another profile: its DAG is made here, as
// `car create` makes it, and goes to the node as a CAR.
#include "node/cli/context.hpp"
#include "node/cli/progress.hpp"
#include "storage/import/ignore_rules.hpp"

#include <string>

namespace weir::cli {

/// --preserve-mode, --preserve-mtime, --profile
bool is_preserved(const parsed& given);

/// `upload` is the path of an open one. Blocks wait in the folder for temporary files.
status send_preserved(context& c, progress& bar, const std::string& path, const std::string& upload,
                      const ignore_rules& excluded);

} // namespace weir::cli
