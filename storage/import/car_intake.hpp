#pragma once
// A CAR from anyone becomes a content: every block is checked against its CID
// as it arrives, the root is chosen by `car_graph`, and every block of its DAG
// must be in the CAR. Memory: one block, and that of the graph.
#include "storage/car/car_graph.hpp"
#include "storage/car/car_parser.hpp"

namespace weir {

struct taken_car {
  cid root;
  std::uint64_t size = 0;     ///< bytes of its files; of its blocks if the root is not UnixFS
  std::uint64_t dag_size = 0; ///< bytes of the blocks of its DAG, each counted once
  std::uint64_t blocks = 0, files = 0;
  std::uint64_t unreachable = 0; ///< blocks that went into the sink and are not in the DAG
  std::vector<std::string> warnings;
};

class car_intake {
public:
  /// An empty `root` lets the blocks determine it.
  explicit car_intake(block_sink& sink, cid root = {});

  /// Errors: those of `car_parser` and of the sink.
  status feed(bytes_view data);
  /// The end. `blocks` gives back what went into the sink. errc::malformed:
  /// cut short, not one root, a block of the DAG that is missing.
  result<taken_car> finish(block_source& blocks);

private:
  status measure(block_source& blocks, taken_car& out) const;

  cid wanted_root_;
  car_graph graph_;
  car_parser parser_;
};

} // namespace weir
