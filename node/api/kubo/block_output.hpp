#pragma once
// Responses that are produced from blocks, part by part, in the steps of a `step_reader`.
//
// A producer is called again after an error, once a missing block has been retrieved. It must therefore change its
// state only after the reads that can fail. It must not refer to the command.
#include "adapters/gateway/body.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/dag/caller_blocks.hpp"

namespace weir::api::kubo {

using gateway::body_part;
using gateway::body_producer;

/// Whether a producer should add more to this part.
bool has_room(const caller_blocks& blocks, const body_part& part);
void append(body_part& part, std::string_view text);

/// `produce` sets `last` in the last part. `fields` may be changed until the first bytes have been produced.
void send_blocks(const command& c,
                 const std::function<status(caller_blocks&, body_part&, http::headers& fields)>& produce);

/// An argument that names a path, and where the path ends.
struct path_argument : dag_position {
  std::string text;
  std::size_t index = 0;
  http::headers* fields = nullptr; ///< of the response

  /// errc::invalid_path if the path ends inside a block.
  status require_link() const;
};

struct path_output {
  /// Returns the output for one argument. The blocks outlive it.
  std::function<result<body_producer>(caller_blocks&, const path_argument&)> open;
  std::function<std::string()> suffix{}; ///< follows the output for the last argument
  /// Optional. Called for every argument before any is opened, to set the fields. Its producers are not run.
  decltype(open) inspect{};
};

/// Sends the output for each argument: a CID, or a path that may start with /ipfs or /ipns.
status send_paths(const command& c, const path_output& output);
/// Returns the CID at the end of each argument's path. `c` must live until the task ends.
task<std::vector<cid>> resolve_arguments(const command& c);

/// A producer of one part.
body_producer whole_output(http::owned_bytes data);

} // namespace weir::api::kubo
