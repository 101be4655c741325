#pragma once
// The operations of all HTTP listeners: the core ones, and those that only HTTP has. node/api/server assembles
// the table, because it is above all the folders that have rows.
#include "node/api/core/http_call.hpp"

namespace weir::api {

/// Needs no running node. The operations of the gateway and the piece listener are only described here.
const operations& all_operations();

/// Authorizes the request, decodes it, runs the operation and sends its response.
void serve_operation(const operation& op, services& node, const http::exchange_ptr& x);

// The operations that only HTTP has.
operations session_operations();
operations monitoring_operations();
operations upload_stream_operations();
operations download_operations();
operations dataset_download_operations();
operations singularity_preparation_operations();
operations singularity_replication_operations();
operations watch_operations();
operations ffs_watch_operations();
operations other_listener_operations();

inline constexpr std::string_view octet_stream = "application/octet-stream";
inline constexpr std::string_view event_stream = "text/event-stream";

} // namespace weir::api
