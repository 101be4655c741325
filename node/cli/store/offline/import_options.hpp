#pragma once
// The options of `ipfs add` that decide which CIDs come out, for the tools that
// work without a node.
#include "node/cli/context.hpp"
#include "storage/import/tree_import.hpp"

namespace weir::cli {

inline const option profile_option{"profile", "NAME",
                                   "UnixFS profile: unixfs-v1-2025 (default), unixfs-v0-2015 (Qm… CIDs), "
                                   "legacy-cid-v0, legacy-cid-v1, test-cid-v1 or test-cid-v1-wide"};

/// Entries for a command's table.
std::vector<option> import_option_table();

/// As `ipfs add` reads them, over a profile (unixfs-v1-2025 unless --profile
/// names another): --cid-version decides about raw leaves unless --raw-leaves
/// does, another hash than SHA-256 means version 1, and mode and time mean
/// leaves that are not raw. Only a named profile leaves out hidden files by default. errc::usage.
result<tree_import_options> import_options_of(const parsed& given);

/// Says that the path is a link which is followed, and how many hidden files are left out, which `weir add` would take.
void say_left_out(context& c, const std::string& path, const tree_import_options& options);

} // namespace weir::cli
