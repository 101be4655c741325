#pragma once
// Bytes of a content going out over HTTP: ranges, ETag, back-pressure. What
// strangers uploaded is never shown as a page of this origin (attachment,
// nosniff, a sandbox without rights).
#include "node/api/streams/file_read.hpp"
#include "node/operations/contents/files.hpp"

namespace weir::api {

/// Answers GET or HEAD with the file. The ETag is `version`, by default the file's CID.
void send_bytes(const http_call& c, const opened_download& file, const std::string& name, const cid& version = {});

/// Sends what `wanted` names: a file as it is, and a folder as a tar archive. Ends when the download has started.
task<nothing> send_file_or_tar(http_call c, open_read wanted, std::string name);

} // namespace weir::api
