#include "node/api/s3/admission.hpp"

#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"
#include "messages/types/text.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/s3/settings.hpp"

#include <algorithm>
#include <unordered_map>

namespace weir::api::s3 {

namespace {

bool is_unsupported_header(const http::headers::field& field, bool ignores_acl) {
  constexpr auto prefixes =
      std::to_array<std::string_view>({"x-amz-server-side-encryption", "x-amz-copy-source-server-side-encryption",
                                       "x-amz-grant-", "x-amz-website-redirect-location", "x-amz-write-offset-bytes",
                                       "x-amz-if-match-size", "x-amz-if-match-last-modified-time"});
  const auto name = ascii_lower(field.name);
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return name.starts_with(prefix); })
         || ((name == "x-amz-acl" || name == "acl") && !ignores_acl && !field.value.empty() && field.value != "private"
             && !field.value.starts_with("bucket-owner-"));
}

} // namespace

result<s3_key> find_access_key(const s3_call& c, const std::string& access_key) {
  const auto state = c.newest();
  WEIR_TRY(auto found, state->find<s3_key>(access_key));
  WEIR_TRY(const bool ended,
           found ? is_creator_revoked(*state, found->value.owner, s3_key_credential(access_key)) : true);
  if (ended || (found->value.expires.value != 0 && found->value.expires < c.now()))
    return c.refuse_as(errors::invalid_access_key_id, "The access key is unknown, revoked or expired.");
  WEIR_CHECK(add_cors_headers(c, *state, found->value));
  return std::move(found->value);
}

status admit_key(s3_call& c, const s3_key& key) {
  WEIR_CHECK(check_credential(caller_of_s3_key(key), *c.newest(), c.now()));
  WEIR_TRY(c.who, credentials::caller_with_grant(key, *c.newest()));
  requests_of(*c.node).add(c.x);
  requests_of(*c.node).set_caller(c.x->request(), c.who);
  return {};
}

status authorize_action(const s3_call& c, const schema::type& request) {
  static const auto rules = [] {
    std::unordered_map<const schema::type*, access> by_request;
    for (const auto& op : all_operations())
      by_request.emplace(op.request, op.allowed);
    return by_request;
  }();
  const auto rule = rules.find(&request); // an action without an operation would be the operator's, which no S3 key is
  if (!authorize(c.who, rule == rules.end() ? allow::admin : rule->second))
    return fail(errc::forbidden,
                is_append_only(c.who) ? "The access key is append-only." : "The access key is read-only.");
  return {};
}

status check_key_and_headers(const s3_call& c) {
  if (c.key.size() > collections::max_path)
    return c.refuse_as(errors::key_too_long, "A key must not be longer than 1024 bytes.");
  if (!is_utf8(c.key))
    return c.refuse_as(errors::invalid_uri, "A key must be valid UTF-8.");
  const auto& fields = c.request().fields;
  // CreateBucket accepts any canned ACL, because setup scripts often send one. The bucket is private all the same.
  const bool ignores_acl = c.key.empty() && !c.request().params.has("acl");
  auto is_unsupported = [ignores_acl](const auto& field) { return is_unsupported_header(field, ignores_acl); };
  if (const auto field = std::ranges::find_if(fields, is_unsupported); field != fields.end())
    return fail(errc::unsupported, "The header " + field->name + " asks for a feature that Weir does not have.");
  return {};
}

} // namespace weir::api::s3
