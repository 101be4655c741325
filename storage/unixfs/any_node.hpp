#pragma once
// Paths and nodes of DAGs that mix UnixFS with other IPLD data. A node that is not UnixFS is described as a file that
// holds the bytes of its own block.
#include "storage/unixfs/tree_reader.hpp"

namespace weir::unixfs {

/// Whether an error of `tree_reader` means that the block was read but is not valid UnixFS.
bool is_not_unixfs(const error& e);

/// Follows one name from a folder or from a DAG-PB node that is not UnixFS.
result<cid> named_link(block_source& source, const cid& id, std::string_view name);

/// Like `tree_reader::stat`, but succeeds for any block, with `node_info::unixfs` false where it is not UnixFS.
result<node_info> stat_any(block_source& source, const cid& id);

/// Like `tree_reader::resolve`, but a path segment may also be a map key, a list index or the name of a DAG-PB link.
/// Fails with errc::invalid_path if the path ends inside a block.
result<node_info> resolve_any(block_source& source, const cid& root, std::string_view path);

} // namespace weir::unixfs
