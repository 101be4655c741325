#pragma once
// Receives the body of PutObject or UploadPart.
#include "node/api/s3/s3_call.hpp"
#include "node/api/streams/object_upload.hpp"

namespace weir::api::s3 {

/// Calls `finish` with the upload and its checksum header once the whole body is verified, and responds to errors.
template <class Finish>
void receive_payload(const s3_call& c, const std::shared_ptr<payload_reader>& payload, Finish finish) {
  auto upload = std::make_shared<object_upload>(c, c.who.owner);
  auto feed = [upload, payload](bytes_view data) {
    return payload->feed(data, [&](bytes_view piece) { upload->write(piece); });
  };
  upload->receive(c.x, feed, [c, upload, payload, finish = std::move(finish)](const status& received) {
    if (const auto verified = received ? payload->finish(upload->md5()) : received)
      finish(c, *upload, payload->checksum());
    else
      c.refuse(verified.error());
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
