#pragma once
// The checksums of multipart uploads, and of the objects that they become.
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/checking-object-integrity-upload.html
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

/// The checksum of an object or an upload. The views point into its headers.
struct stored_checksum {
  const checksum_kind* kind = nullptr;      ///< null if there is none
  std::string_view value{};                 ///< empty for an upload
  std::string_view type{};                  ///< COMPOSITE or FULL_OBJECT
  std::vector<std::string_view> of_parts{}; ///< one for each part, or none
};
stored_checksum checksum_of(const collection_entry& entry);
stored_checksum checksum_of(const multipart_upload& upload);
/// Adds the checksum of a part, or with 0 that of the whole object.
void add_checksum_headers(const collection_entry& entry, std::uint64_t part, http::headers& fields);
/// "CRC32"
std::string_view algorithm_name(const checksum_kind& kind);

/// Adds the algorithm and the type that CreateMultipartUpload names to the upload's headers.
status declare_checksum(const s3_call& c, std::vector<entry_header>& headers);

/// Verifies the checksums and the size that CompleteMultipartUpload states. `listed` are the parts as the request lists
/// them, and `stored` the same parts as they were received. A part that was sent without the checksum in question is
/// read again. If everything matches, the task has the headers that record the object's checksum; there are none if
/// neither the request nor the upload names an algorithm.
task<std::vector<entry_header>> verify_multipart(const s3_call& c, const multipart_upload& upload,
                                                 const std::vector<multipart_part>& listed,
                                                 std::vector<multipart_part> stored);

} // namespace weir::api::s3
