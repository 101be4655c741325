#pragma once
// PostObject: an upload from an HTML form. https://docs.aws.amazon.com/AmazonS3/latest/API/RESTObjectPOST.html
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

/// The credentials are fields of the form, so the call has no caller until the file begins.
task<nothing> post_object(s3_call& c);

} // namespace weir::api::s3
