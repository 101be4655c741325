#pragma once
// A UnixFS tree of anyone onto this disk. Nothing outside of the target is
// touched whatever the tree says: names are single names, folders are entered
// without following links, links are made last and never written through. A
// file has its name when it is whole, and takes no other's place unless that
// was asked for. Into a folder that is there nothing goes unless all of it can.
// Permissions and times are kept, but no set-id bits.
#include "storage/unixfs/tree_reader.hpp"

#include <filesystem>

namespace weir::cli {

struct written_tree {
  cid root;
  std::filesystem::path at; ///< where it stands
  std::uint64_t files = 0, bytes = 0;
  std::uint64_t lost = 0; ///< paths inside a folder that could not be written
};

/// Receives a path whose blocks are missing, damaged or not UnixFS, or whose name cannot be that of a file.
using lost_visitor = std::function<void(const std::filesystem::path&, const error&)>;

/// Into `out`, or under `name` in it when it is a folder and `node` is none.
/// An entry of a folder that is lost goes to `on_lost` and does not stop the others.
/// errc::already_exists,
/// errc::disk_full before a file that cannot fit, those of UnixFS.
result<written_tree> write_tree(block_source& blocks, const unixfs::node_info& node, const std::string& name,
                                const std::filesystem::path& out, bool force, const lost_visitor& on_lost);

} // namespace weir::cli
