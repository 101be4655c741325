#pragma once
// One block of a DAG at a running node.
#include "node/cli/client.hpp"
#include "storage/ipld/block_io.hpp"

namespace weir::cli {

struct block_of_dag {
  cid id;
  bytes data;
};
/// That which stands at a path of `/contents/…`, checked. `where` has `path` and `from`.
result<block_of_dag> first_block(client& node, const std::string& content, query where);

} // namespace weir::cli
