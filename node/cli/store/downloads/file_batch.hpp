#pragma once
// Collects files of up to 4 MiB, and streams them from the node with one request, so that the node can plan the
// retrieval of those that are offloaded. For one thread.
//
// A batch never fails. A file that did not arrive completely is left as it was, so the caller reads it with a request
// of its own, which has the retries and reports the error.
#include "node/cli/store/downloads/stored_tree.hpp"

namespace weir::cli {

class file_batch {
public:
  /// Takes some of the files. Those that arrived have `prefetched`. An error ends the batch.
  using receiver = std::function<status(std::vector<tree_entry>)>;

  /// `dataset` is empty unless the files are those of a data set.
  explicit file_batch(const std::string& dataset) : route_{"/file-stream" + query_text({{"dataset", dataset}})} {}

  static bool is_small(const tree_entry& file);
  /// False for all files after two batches in a row have brought nothing.
  bool accepts(const tree_entry& file) const;
  bool has_room_for(const tree_entry& file) const;
  void add(tree_entry file);
  /// Empties the batch.
  void fetch(client& node, const receiver& receive);

private:
  /// Passes the files on unread, in groups, because a local reader needs no requests.
  void hand_over(const receiver& receive);
  /// Makes one request, and removes the files that arrive. Returns the receiver's error.
  status stream(client& node, const receiver& receive);

  std::string route_;
  std::vector<tree_entry> files_;
  std::size_t request_size_ = 0;
  unsigned failed_batches_ = 0;
};

} // namespace weir::cli
