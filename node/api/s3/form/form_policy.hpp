#pragma once
// The policy and the signature of a form upload. The signature covers only the policy, and the policy limits the form.
// https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-HTTPPOSTConstructPolicy.html
#include "adapters/http/headers.hpp"
#include "messages/types/ids.hpp"
#include "node/api/s3/errors.hpp"

namespace weir::api::s3 {

struct form_policy {
  struct condition {
    std::string field; ///< in lower case
    std::string value;
    bool is_prefix = false;
  };
  unix_ms expires;
  std::vector<condition> conditions;
  std::uint64_t min_size = 0, max_size = UINT64_MAX; ///< of the file
};

/// The access key that the form's fields name. errc::forbidden for a form that is not signed.
result<std::string> form_access_key(const http::headers& fields);
/// errc::signature unless `secret` has signed the field `policy`, with version 4 or 2.
status verify_form_signature(const http::headers& fields, std::string_view secret);

/// `encoded` is the field `policy`: JSON in base64.
result<form_policy> parse_form_policy(std::string_view encoded, refusal& refuse_as);
/// errc::forbidden if the policy has expired, a condition does not hold, or a field has no condition.
status check_form_fields(const form_policy& policy, const http::headers& fields, unix_ms now);

} // namespace weir::api::s3
