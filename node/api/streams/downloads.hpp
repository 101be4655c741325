#pragma once
// Sends what is inside a content over HTTP. Each function closes the ticket.
#include "actors/store/retrieval/wanted_block.hpp"
#include "node/api/streams/tar_output.hpp"
#include "node/operations/contents/files.hpp"

#include <deque>

namespace weir::api {

/// Sends the folder as a tar archive.
void send_tar(const http_call& c, const open_read& read, const read_ticket& folder, const std::string& name);

/// How a file or folder appears in an archive.
struct tar_name {
  std::string path;
  std::optional<file_attributes> attributes{}; ///< replace those that UnixFS has
  bool is_symlink = false;                     ///< the file's bytes are the target of a link
};

/// Reads the trees of one archive, so that their offloaded blocks are retrieved together.
struct tar_sources {
  std::shared_ptr<step_reader> blocks;
  std::deque<wanted_block> upcoming{}; ///< the roots from the current one on; emptied when they are announced
};

/// Writes the file, or the folder with all that is in it. `out` must outlive the task.
task<nothing> add_tree(tar_output& out, const open_read& read, const read_ticket& opened, tar_name name);
task<nothing> add_tree(tar_output& out, std::shared_ptr<tar_sources> sources, cid root, tar_name name);

} // namespace weir::api
