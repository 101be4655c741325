#pragma once
// Verifies the checksums and the size that CompleteMultipartUpload states.
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/checking-object-integrity-upload.html
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

/// `listed` are the parts as the request lists them, and `stored` the same parts as they were received. A part that
/// was sent without the checksum in question is read again. If everything matches, the task has the headers that
/// record the object's checksum; there are none if the request has no checksum.
task<std::vector<entry_header>> verify_multipart(const s3_call& c, const std::vector<multipart_part>& listed,
                                                 std::vector<multipart_part> stored);

} // namespace weir::api::s3
