#pragma once
// Several CARs that belong together, as the pieces of one folder: a block that
// one of them links to may be in another.
#include "storage/car/car_file.hpp"

namespace weir {

/// Memory: about 100 bytes a block. One open file for each CAR.
class car_set : public block_source {
public:
  explicit car_set(std::vector<std::unique_ptr<car_file>> cars) : cars_{std::move(cars)} {}

  /// Returns the roots of the CARs that no block of the set links to. For the pieces of one tree, that is its root.
  std::vector<cid> roots();

private:
  status read(const cid& id, bytes& out) override;
  result<std::uint64_t> measure(const cid& id) override;

  /// Asks the CAR first that had the last block: neighbours are written together.
  template <class F>
  auto ask(const cid& id, F get);

  std::vector<std::unique_ptr<car_file>> cars_;
  std::size_t last_ = 0;
};

} // namespace weir
