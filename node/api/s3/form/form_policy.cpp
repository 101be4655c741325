#include "node/api/s3/form/form_policy.hpp"

#include "adapters/json/value.hpp"
#include "adapters/s3/sigv4.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/signature.hpp"
#include "storage/hash/hmac.hpp"

#include <algorithm>

namespace weir::api::s3 {

namespace {

bool is_version_4_form(const http::headers& fields) {
  return fields.has("x-amz-credential");
}

/// Returns false if the element has none of the three forms of a condition.
bool add_form_condition(const json::value& element, form_policy& policy) {
  if (element.is_object()) {
    for (const auto& [name, value] : element.members)
      policy.conditions.push_back({ascii_lower(name), value.string()});
    return !element.members.empty();
  }
  const auto& items = element.items;
  if (items.size() != 3)
    return false;
  const auto kind = ascii_lower(items[0].string()), field = ascii_lower(items[1].string());
  if (kind == "content-length-range") {
    const auto min = parse_unsigned(field), max = parse_unsigned(items[2].string());
    policy.min_size = std::max(policy.min_size, min.value_or(0));
    policy.max_size = std::min(policy.max_size, max.value_or(0));
    return min && max;
  }
  if ((kind != "eq" && kind != "starts-with") || !field.starts_with('$'))
    return false;
  policy.conditions.push_back({field.substr(1), items[2].string(), kind == "starts-with"});
  return true;
}

bool form_condition_holds(const form_policy::condition& condition, std::string_view value) {
  if (!condition.is_prefix)
    return value == condition.value;
  if (condition.field != "content-type")
    return value.starts_with(condition.value);
  // A browser takes the last of several media types.
  return std::ranges::all_of(split_views(value, ','),
                             [&](std::string_view type) { return http::trimmed(type).starts_with(condition.value); })
         && value.starts_with(condition.value);
}

bool needs_form_condition(const std::string& name) {
  return !http::has_token("policy,signature,awsaccesskeyid,x-amz-signature", name) && !name.starts_with("x-ignore-")
         && !name.starts_with("x-amz-checksum-");
}

} // namespace

result<std::string> form_access_key(const http::headers& fields) {
  const bool version_4 = is_version_4_form(fields);
  if (!version_4 && !fields.has("awsaccesskeyid"))
    return fail(errc::forbidden, "The form must be signed. Its fields must come before the file.");
  if (!fields.has("policy") || !fields.has(version_4 ? "x-amz-signature" : "signature"))
    return fail(errc::invalid_argument, "The form must have a policy and a signature before the file.");
  if (!version_4)
    return fields.joined("awsaccesskeyid");
  const auto parts = split_views(*fields.get("x-amz-credential"), '/');
  if (fields.get("x-amz-algorithm") != clients::sigv4_algorithm || parts.size() != 5 || parts[3] != "s3"
      || parts[4] != "aws4_request")
    return fail(errc::invalid_argument, "The form must have x-amz-algorithm=AWS4-HMAC-SHA256 and "
                                        "x-amz-credential=KEY/DATE/REGION/s3/aws4_request.");
  return std::string{parts[0]};
}

status verify_form_signature(const http::headers& fields, std::string_view secret) {
  const auto policy = fields.joined("policy"), credential = fields.joined("x-amz-credential");
  const auto scope = credential.substr(credential.find('/') + 1);
  const bool matches =
      is_version_4_form(fields)
          ? equal_in_constant_time(to_hex(keyed_sha256(clients::signing_key(secret, scope), policy)),
                                   fields.joined("x-amz-signature"))
          : equal_in_constant_time(base64_encode(keyed_sha1(as_bytes(secret), policy)), fields.joined("signature"));
  return matches ? status{} : fail(errc::signature, "The signature does not match the policy. Check the secret key.");
}

result<form_policy> parse_form_policy(std::string_view encoded, refusal& refuse_as) {
  const auto text = base64_decode(encoded).value_or({});
  const auto document = json::parse(as_text(text));
  if (!document || !document->is_object())
    return refuse_as(errors::invalid_policy_document, "The policy must be a JSON object in base64.");
  const auto expires = parse_iso_time((*document)["expiration"].text);
  const auto& conditions = (*document)["conditions"];
  if (!expires || !conditions.is_array())
    return refuse_as(errors::invalid_policy_document,
                     "The policy must have `expiration`, such as 2030-01-01T00:00:00Z, and a list of `conditions`.");
  form_policy policy{*expires, {}};
  for (const auto& element : conditions.items)
    if (!add_form_condition(element, policy))
      return refuse_as(errors::invalid_policy_document,
                       R"(A condition must be {"FIELD": VALUE}, ["eq" or "starts-with", "$FIELD", VALUE] or )"
                       R"(["content-length-range", MIN, MAX].)");
  return policy;
}

status check_form_fields(const form_policy& policy, const http::headers& fields, unix_ms now) {
  if (policy.expires < now)
    return fail(errc::forbidden, "The policy has expired.");
  for (const auto& condition : policy.conditions)
    if (!form_condition_holds(condition, fields.get(condition.field).value_or("")))
      return fail(errc::forbidden, "The policy's condition on `" + condition.field + "` does not hold.");
  for (const auto& field : fields) {
    const auto name = ascii_lower(field.name);
    if (needs_form_condition(name)
        && std::ranges::find(policy.conditions, name, &form_policy::condition::field) == policy.conditions.end())
      return fail(errc::forbidden, "The policy has no condition on the field `" + name + "`.");
  }
  return {};
}

} // namespace weir::api::s3
