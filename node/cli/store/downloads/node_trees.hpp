#pragma once
// The trees of contents and collections, read from a node. `from` is local, provider or empty.
#include "node/cli/store/downloads/stored_tree.hpp"
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

/// `id` is the id of a content, or a CID.
std::unique_ptr<stored_tree> open_dag_tree(const std::string& id, const std::string& path, const std::string& from);

/// Lists the collection once, and keeps the list in memory. Files are then read by their contents, so a change of the
/// collection cannot mix two versions of a file.
result<std::unique_ptr<stored_tree>> open_collection_tree(context& c, const resolved_name& name,
                                                          const std::string& from);

/// Reads "SECONDS" or "SECONDS.FRACTION", as an entry has its modification time.
std::optional<unixfs::timestamp> parse_entry_mtime(std::string_view text);

/// Like `open_collection_tree`, but without the entries of subfolders.
result<std::unique_ptr<stored_tree>> open_collection_folder(context& c, const resolved_name& name,
                                                            const std::string& from);

/// The path of a name as the routes of data sets and collections take it.
std::string stored_path_of(const resolved_name& name);

} // namespace weir::cli
