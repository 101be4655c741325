#pragma once
// An S3 prefix as the source that `verify` compares with. The node reads it, because the node has the credentials.
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/tree_walk.hpp"

namespace weir::cli {

/// Like `walk_tree`, for s3://BUCKET/PREFIX. The `disk_path` of a file is the route of its download. A key that a data
/// set would skip is a flaw.
status walk_s3_source(client& node, const std::string& source, const file_visitor& visit, const flaw_visitor& flaw,
                      const entry_filter& skip);

/// Like `entry_reader::is_same_file`, for a file of that walk.
result<bool> is_same_object(client& node, entry_reader& reader, const tree_entry& stored, const found_file& object,
                            bool trust_cid);

} // namespace weir::cli
