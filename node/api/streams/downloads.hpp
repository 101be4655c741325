#pragma once
// Sends what is inside a content over HTTP. Each function closes the ticket.
#include "node/api/core/http_call.hpp"
#include "node/operations/contents/files.hpp"

namespace weir::api {

/// Sends the folder as a tar archive.
void send_tar(const http_call& c, const open_read& read, const read_ticket& folder, const std::string& name);

} // namespace weir::api
