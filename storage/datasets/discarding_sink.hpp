#pragma once
#include "storage/datasets/index_writer.hpp"

namespace weir::datasets {

/// For writing an index only to learn its totals.
class discarding_sink : public block_sink {
  status write(const cid& /* id */, bytes_view /* block */) override { return {}; }
};

} // namespace weir::datasets
