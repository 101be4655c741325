#pragma once
// The files of `weir add` on their way into an upload: small ones in batches,
// and several requests at a time, so that neither the disk nor the node waits
// for the other. Large files go one after the other, as a disk reads them best.
#include "node/cli/crew.hpp"
#include "node/cli/progress.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/support/steady_file.hpp"

namespace weir::cli {

/// errc::changed unless it is as large as the walk found it.
result<steady_file> open_found(const found_file& f);

class file_sender {
public:
  /// `upload` is its path in the API. `node` and `bar` outlive it.
  file_sender(client& node, std::string upload, progress& bar);

  /// It may be sent later: an error may be that of a file before it.
  status send(const found_file& f);
  /// The node has them all.
  status finish();

private:
  void hand_over(std::function<status(client&)> request);
  void hand_over_batch();
  status put_file(client& node, const found_file& f);
  status put_batch(client& node, const std::vector<found_file>& files);
  void count(std::uint64_t bytes);
  status stopped();

  client& node_;
  std::string upload_;
  std::vector<found_file> batch_;
  std::uint64_t batch_bytes_ = 0, batch_names_ = 0;

  std::mutex mutex_; ///< of the next three
  progress& bar_;
  std::uint64_t done_ = 0;
  status stopped_;
  crew crew_; ///< goes first: it uses the others
};

} // namespace weir::cli
