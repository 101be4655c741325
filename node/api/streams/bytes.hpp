#pragma once
// Bytes of a content going out over HTTP: ranges, ETag, back-pressure. What
// strangers uploaded is never shown as a page of this origin (attachment,
// nosniff, a sandbox without rights).
#include "node/api/core/http_call.hpp"
#include "node/operations/contents/files.hpp"

namespace weir::api {

/// Answers GET or HEAD with the file of the ticket, which `wanted` opened, and closes the ticket.
/// `as_attachment`: for an origin that can do things.
void send_bytes(const http_call& c, const open_read& wanted, const read_ticket& ticket, std::string name,
                bool as_attachment);

} // namespace weir::api
