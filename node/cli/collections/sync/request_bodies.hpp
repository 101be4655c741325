#pragma once
// The JSON with which `weir sync` describes a file to the node.
#include "adapters/json/writer.hpp"
#include "node/cli/collections/sync/sync_target.hpp"

namespace weir::cli::folder_sync {

/// Appends the file to the list of a batch.
void list_file(json::writer& list, const planned_file& f);
json::value entry_body(const planned_file& f);
/// The body of a request that makes the file's entry from the entry at `source`.
std::string copy_body(const planned_file& f, const std::string& source, const std::string& etag);

} // namespace weir::cli::folder_sync
