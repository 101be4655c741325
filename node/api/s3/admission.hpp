#pragma once
// The checks that a signed request and a signed form share.
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

/// The key, if it is neither revoked nor expired. From here on the response has the CORS headers of the key's bucket,
/// so that a page can read errors too.
result<s3_key> find_access_key(const s3_call& c, const std::string& access_key);
/// Makes the owner of the key the caller, once the signature has been verified.
status admit_key(s3_call& c, const s3_key& key);
/// Applies the access rule of the operation that takes this type of request. It is checked before the body is read, and
/// also for the streams and reads that do not go through `call`.
status authorize_action(const s3_call& c, const schema::type& request);
/// Refuses an invalid object key, and a header that asks for something that must not be ignored, such as encryption or
/// public access.
status check_key_and_headers(const s3_call& c);

} // namespace weir::api::s3
