#pragma once
// Collects small files, and reads them from the node with one request. For one thread.
//
// A batch never fails. A file that did not arrive completely is left as it was, so the caller reads it with a request
// of its own, which has the retries and reports the error. That also covers a node that lacks the route.
#include "node/cli/trees/stored_tree.hpp"

namespace weir::cli {

class file_batch {
public:
  /// False for all files after two requests in a row have brought nothing.
  bool accepts(const tree_entry& file) const;
  bool has_room_for(const tree_entry& file) const;
  void add(tree_entry file);
  /// Empties the batch and returns its files. Those that arrived have `prefetched`.
  std::vector<tree_entry> fetch(client& node);

private:
  std::vector<tree_entry> files_;
  std::string query_;
  std::uint64_t bytes_ = 0;
  unsigned failed_requests_ = 0;
};

} // namespace weir::cli
