#pragma once
// Receives the body of PutObject or UploadPart.
#include "node/api/s3/s3_call.hpp"
#include "node/api/streams/object_upload.hpp"

namespace weir::api::s3 {

/// Writes the decoded body to the upload, and ends when all of it is verified.
inline task<nothing> receive_payload(const s3_call& c, payload_reader& payload, object_upload& upload) {
  auto feed = [&](bytes_view data) { return payload.feed(data, [&](bytes_view piece) { upload.write(piece); }); };
  return upload.receive(c.x, feed, payload.declared_size().value_or(0)).map([&](nothing) {
    return to_result(payload.finish(upload.md5()));
  });
}

/// The headers of the response to an upload.
inline http::headers upload_headers(const std::string& etag, const entry_header& checksum) {
  http::headers fields{{"ETag", "\"" + etag + "\""}};
  if (!checksum.name.empty())
    fields.add(checksum.name, checksum.value);
  return fields;
}

} // namespace weir::api::s3
