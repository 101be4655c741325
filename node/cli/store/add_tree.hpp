#pragma once
// A file or folder on its way to the node, where it becomes one content.
#include "node/cli/context.hpp"
#include "node/cli/progress.hpp"

#include <string>

namespace weir::cli {

inline const option exclude_option{"exclude", "PATTERN", "leave out the paths inside a folder that match",
                                   true,      {},        not_sent};
inline const option ignore_file_option{"ignore-file", "FILE", "read exclude patterns from a file such as .gitignore",
                                       true,          {},     not_sent};

/// The options of every command that makes a content, followed by `own`.
std::vector<option> upload_options(const std::vector<option>& own);
/// The body of POST /uploads for those options. `name` applies without --name.
result<std::string> upload_request(context& c, const std::string& name);

/// The content; - is standard input. Follows those options of `weir add` that the command has.
result<json::value> add_tree(context& c, progress& bar, const std::string& path);

} // namespace weir::cli
