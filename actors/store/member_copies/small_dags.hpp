#pragma once
// Copies the DAGs of many small contents from another member with one call. The functions block.
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

inline constexpr const char* dags_method = "data.dags";

/// Answers `dags_method` with the blocks that this member has of the DAGs, up to a size limit.
result<std::string> serve_small_dags(block_store& blocks, const std::string& request);

/// Asks the responsive sources in turn for the contents of one batch (see `plan_batches`). Verifies the DAGs that
/// arrive complete, and makes them durable under `holder`, or under their contents' ids if it is empty. Returns the
/// other contents. Only a failed write is an error.
result<std::vector<const content*>> copy_small_dags(const domain& d, block_ledger& ledger,
                                                    std::vector<const content*> wanted,
                                                    const std::vector<member>& sources, const content_id& holder = {});

} // namespace weir::cluster
