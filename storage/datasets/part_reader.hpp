#pragma once
// Extracts and verifies a byte range of one part of a file from ranges of its CAR. It does no I/O: the caller gets the
// range that `wanted` names from a local file or a provider, and passes it to `accept`.
#include "storage/datasets/index_format.hpp"

#include <vector>

namespace weir::datasets {

/// At most 4 MiB.
struct car_range {
  std::uint64_t offset = 0;
  std::uint32_t length = 0;
};

class part_reader {
public:
  /// errc::malformed if the source's numbers are impossible.
  static result<part_reader> open(index_source source);

  /// Selects the bytes to read, by their positions in the whole file. What is outside of this part is ignored.
  void select(std::uint64_t from, std::uint64_t to);
  bool done() const { return at_ >= end_; }
  car_range wanted() const;
  /// All ranges that `wanted` will name from now on.
  std::vector<car_range> remaining() const;
  /// Returns the next bytes of the file, which are none after the range with the part's nodes. After errc::corrupt the
  /// same range can be passed again from another copy.
  result<bytes> accept(bytes_view data);

  const index_source& source() const { return source_; }
  /// The CIDs of the part's leaves. Empty until its nodes are accepted, if it has any.
  const std::vector<cid>& leaves() const { return leaves_; }

private:
  car_range leaves_from(std::uint64_t first) const;
  status accept_nodes(bytes_view data);

  index_source source_;
  std::vector<cid> leaves_; ///< empty until the nodes are read
  std::uint64_t at_ = 0, end_ = 0;
};

} // namespace weir::datasets
