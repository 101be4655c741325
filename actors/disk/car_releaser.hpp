#pragma once
// The part of the service `disk_space` that frees the room of `--no-store` CARs whose providers have downloaded them.
// It reads each CAR from its source, one at a time, and passes the outcome to the evictor, which asks the release gate.
#include "actors/disk/disk_survey.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/dataset_backends.hpp"

#include <deque>
#include <map>

namespace weir {

/// Where the sources of data sets are read from.
struct car_sources {
  std::filesystem::path lists;
  std::shared_ptr<const dataset_backends> backends; ///< null in a node without data sets
};

class car_releaser {
public:
  car_releaser(service& owner, car_sources sources) : owner_{owner}, sources_{std::move(sources)} {}

  /// Notes that waiting work lacks `missing` bytes. Returns whether `run` has any of the files to try.
  bool request(std::uint64_t missing, const std::vector<disk_survey::safe_file>& files);
  /// Releases files until that much is free, and one more, so that the link does not wait for the next read.
  task<nothing> run();

private:
  task<bool> release(cid piece_id);

  service& owner_;
  car_sources sources_;
  std::deque<disk_survey::safe_file> files_; ///< those of the last request that were not tried yet
  std::uint64_t missing_ = 0;
  std::map<cid, epoch> retry_at_; ///< of the files that were kept
};

} // namespace weir
