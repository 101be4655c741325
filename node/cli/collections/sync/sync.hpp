#pragma once
// The parts of `weir sync` that `weir backup --from-here` uses too.
#include "node/cli/context.hpp"

namespace weir::cli::folder_sync {

/// The settings of the collection with this name or id.
result<json::value> read_settings(context& c, const std::string& name);
/// errc::invalid_argument if a new collection of this name would hide a folder or a time of another.
status check_new_collection(context& c, const std::string& name);

// These take the arguments and options of `weir sync`.
result<int> run(context& c, bool is_backup);
/// The files that a run would delete. It needs --dry-run, and prints no plan.
result<std::vector<std::string>> find_deletions(context& c);

} // namespace weir::cli::folder_sync
