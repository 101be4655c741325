#pragma once
// Shows the index of a data set by path. Its files are inline and its large folders are sharded, so the generic rules
// for DAG-CBOR, which address only whole blocks and convert nothing, would refuse most of its paths.
#include "adapters/gateway/body.hpp"
#include "adapters/gateway/request.hpp"

namespace weir::gateway {

/// Returns the entry at `path` as DAG-JSON, or as a page for a browser. Nothing if `root` is not a folder of an index,
/// if it has no such path, or if the request names another format.
std::optional<result<response_plan>> plan_index_entry(block_source& blocks, const cid& root, const std::string& path,
                                                      const request& r, http::headers fields);

} // namespace weir::gateway
