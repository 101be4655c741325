#pragma once
// Waiting for a content on its way, by the event stream.
#include "node/cli/context.hpp"
#include "node/cli/progress.hpp"

namespace weir::cli {

/// Follows the content until its state is `state` ("packed", "active") or
/// later, showing each station; the content as it is then. errc::precondition
/// when it failed or was removed. A node that is restarted is waited for.
result<json::value> wait_for_state(context& c, progress& bar, const std::string& id, const std::string& state);

/// Packs the warm buckets in which the caller's contents wait, or only the bucket of `content`. If the node refuses,
/// as it does for a reader, they are packed when they are due. Returns whether a bucket was closed.
/// errc::precondition if the node has not seen the chain yet, so that the caller can repeat it.
result<bool> flush_warm_buckets(context& c, const std::string& content = {});

/// Prints a line of `weir status` if the content waits for others to share a fee.
void print_bucket_wait(context& c, const std::string& content, const std::string& label = "  waiting   ");

} // namespace weir::cli
