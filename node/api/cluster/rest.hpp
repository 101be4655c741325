#pragma once
// What the routes of ipfs-cluster's REST API share. A request is a `kubo::command`, because both APIs have the same
// options, paths and multipart bodies. HTTP thread only.
#include "node/api/kubo/file_decoder.hpp"
#include "node/operations/cluster/copy_status.hpp"

namespace weir::api::cluster_rest {

using kubo::command;

/// A handler either returns an error, or returns success and ends the response.
struct route {
  std::string_view verb, pattern;
  status (*run)(const command&);
  access allowed;
};
std::vector<route> pin_routes();
std::vector<route> peer_routes();

/// Lets a task be a route's handler. The task ends the response, or fails the command.
template <task<nothing> (*Handler)(command)>
status task_route(const command& c) {
  Handler(c).then([c](const result<nothing>& outcome) {
    if (!outcome)
      c.fail(outcome.error());
  });
  return {};
}

/// RFC 3339. 0 is Go's zero time.
std::string time_text(unix_ms time);
/// The IPFS node of a member: {id, addresses}, from its latest metrics.
json::value ipfs_of(const context& c, const cluster::member& m);

/// Reads replication, name, mode, user-allocations, expiry, meta-*, origins and pin-update.
result<cluster_pin_request> pin_options_of(const command& c);
/// Imports the body's files, and pins each root in the cluster. The response ends with `suffix`.
status add_and_pin(const command& c, const kubo::add_settings& settings, std::function<std::string()> suffix = {});
/// POST /add.
status add_files(const command& c);
/// Sends what `format` returns for each page of the caller's pins, with one page in memory, and then `suffix`.
status send_pins(const command& c,
                 const std::function<result<std::string>(const records::reader&,
                                                         const std::vector<cluster::replicated_object>&)>& format,
                 const std::function<std::string()>& suffix = {});

} // namespace weir::api::cluster_rest
