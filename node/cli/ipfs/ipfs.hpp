#pragma once
// swarm, peering and public, and what `add` and `pin add` need for the IPFS network.
#include "node/cli/progress.hpp"
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

inline const option origin_option{
    "origin", "ADDRESS", "ask this peer (a multiaddr that ends in /p2p/ID) or gateway (a URL) first",
    true,     {},        not_sent};
inline const option public_option{"public", "", "serve it to every IPFS peer", false, {}, not_sent};

/// Queues a fetch. `body` is that of POST /fetches, to which --origin and --public are added.
result<json::value> start_fetch(context& c, json::value body);
/// Shows the progress, and returns the fetch when it is done. A failed fetch is an error. A node that restarts is
/// waited for.
result<json::value> wait_for_fetch(context& c, progress& bar, const json::value& fetch);

/// `content` is the id of a content, or empty for the caller's pin.
status publish_cid(context& c, const std::string& cid_text, const std::string& content);

std::vector<command> ipfs_commands();

} // namespace weir::cli
