// Authenticates a request and finds its action.
#include "node/api/s3/server.hpp"

#include "actors/accounts/users.hpp"
#include "actors/credentials/credentials.hpp"
#include "messages/types/text.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/s3/s3_call.hpp"
#include "node/api/streams/object_upload.hpp"

#include <algorithm>

namespace weir::api::s3 {

namespace {

using schema::type_of;

constexpr auto s3_actions = std::to_array<action>({
    {resource::service, http::method::get, "", list_buckets, type_of<collection_ops::list_request>},
    {resource::bucket, http::method::head, "", head_bucket, type_of<collection_request>},
    {resource::bucket, http::method::get, "", list_objects, type_of<collection_request>},
    {resource::bucket, http::method::get, "versions", list_objects, type_of<collection_request>},
    {resource::bucket, http::method::get, "location", get_bucket_location, type_of<collection_request>},
    {resource::bucket, http::method::get, "versioning", get_bucket_versioning, type_of<collection_request>},
    {resource::bucket, http::method::get, "acl", get_acl, type_of<collection_request>},
    {resource::bucket, http::method::get, "uploads", list_uploads, type_of<collection_request>},
    {resource::bucket, http::method::put, "", create_bucket, type_of<collections::create_request>},
    {resource::bucket, http::method::post, "delete", delete_objects, type_of<collections::remove_many_request>},
    {resource::bucket, http::method::del, "", delete_bucket, type_of<collections::remove_request>},
    {resource::object, http::method::get, "", get_object, type_of<entry_request>},
    {resource::object, http::method::get, "acl", get_acl, type_of<entry_request>},
    {resource::object, http::method::get, "tagging", get_object_tagging, type_of<entry_request>},
    {resource::object, http::method::get, "uploadId", list_parts, type_of<get_multipart_request>},
    {resource::object, http::method::put, "", put_object, type_of<put_entry_request>},
    {resource::object, http::method::put, "uploadId", upload_part, type_of<put_part_request>},
    {resource::object, http::method::post, "uploads", create_multipart, type_of<collections::begin_multipart_request>},
    {resource::object, http::method::post, "uploadId", complete_upload,
     type_of<collections::complete_multipart_request>},
    {resource::object, http::method::del, "", delete_object, type_of<collections::remove_many_request>},
    {resource::object, http::method::del, "uploadId", abort_upload, type_of<collections::abort_multipart_request>},
});

/// It is checked before the body is read, and also for the streams and reads that do not go through `call`.
access access_rule_of(const action& row) {
  static const auto rules = [] {
    std::vector<access> found; // an action without an operation would be the operator's, which no S3 key is
    for (const auto& each : s3_actions) {
      const auto op = std::ranges::find(all_operations(), &each.request(), &operation::request);
      found.push_back(op == all_operations().end() ? allow::admin : op->allowed);
    }
    return found;
  }();
  return rules.at(static_cast<std::size_t>(&row - s3_actions.data()));
}

/// Any other parameter selects an action. One that Weir does not know must never fall through to PutObject or
/// DeleteBucket, which have the same verb and path.
bool is_argument(std::string_view name) {
  constexpr std::string_view arguments =
      "x-id,partNumber,versionId,prefix,delimiter,marker,max-keys,encoding-type,list-type,start-after,"
      "continuation-token,fetch-owner,key-marker,version-id-marker,upload-id-marker,max-uploads,max-parts,"
      "part-number-marker,max-buckets,bucket-region,AWSAccessKeyId,Signature,Expires,content-type,content-md5";
  return name.empty() || name.starts_with("response-") || ascii_lower(name).starts_with("x-amz-")
         || http::has_token(arguments, name);
}

/// Whether the header asks for something that must not be ignored, such as encryption or public access.
bool is_unsupported(const http::headers::field& field) {
  constexpr auto prefixes = std::to_array<std::string_view>(
      {"x-amz-server-side-encryption", "x-amz-copy-source-server-side-encryption", "x-amz-object-lock-", "x-amz-grant-",
       "x-amz-website-redirect-location", "x-amz-write-offset-bytes"});
  const auto name = ascii_lower(field.name);
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return name.starts_with(prefix); })
         || (name == "x-amz-tagging" && !field.value.empty())
         || (name == "x-amz-bucket-object-lock-enabled" && ascii_lower(field.value) == "true")
         || (name == "x-amz-acl" && !field.value.empty() && field.value != "private"
             && !field.value.starts_with("bucket-owner-"));
}

result<const action*> find_action(const s3_call& c) {
  const auto& r = c.request();
  if (const auto field = std::ranges::find_if(r.fields, is_unsupported); field != r.fields.end())
    return fail(errc::unsupported, "The header " + field->name + " asks for a feature that Weir does not have.");
  if (r.params.get("versionId").value_or("null") != "null")
    return fail(errc::unsupported, "Objects have no versions.");
  std::string subresource;
  for (const auto& parameter : r.params)
    if (!is_argument(parameter.first))
      subresource.append(subresource.empty() ? "" : "&").append(http::percent_encode(parameter.first));
  const auto on = !c.key.empty() ? resource::object : c.bucket.empty() ? resource::service : resource::bucket;
  for (const auto& row : actions())
    if (row.on == on && row.subresource == subresource
        && (row.verb == r.verb || (row.verb == http::method::get && r.verb == http::method::head)))
      return &row;
  return fail(errc::unsupported, "Weir does not implement " + r.verb_name + (subresource.empty() ? "" : " ?")
                                     + subresource + " on this resource.");
}

/// The bucket in BUCKET.DOMAIN; empty for any other host.
std::string bucket_in_host(const std::string& host, const std::string& domain) {
  const auto name = ascii_lower(std::string_view{host}.substr(0, host.find(':')));
  if (domain.empty() || !name.ends_with("." + domain))
    return {};
  return name.substr(0, name.size() - domain.size() - 1);
}

status authenticate(s3_call& c, const std::string& host_bucket) {
  auto& r = c.x->request();
  WEIR_TRY(auto claimed, parse_signature(r, c.refuse_as));
  const auto state = c.newest();
  const auto now = c.node->clock();
  WEIR_TRY(const auto found, state->find<s3_key>(claimed.access_key));
  const auto id = s3_key_credential(claimed.access_key);
  WEIR_TRY(const bool ended, found ? is_creator_revoked(*state, found->value.owner, id) : true);
  if (ended || (found->value.expires.value != 0 && found->value.expires < now))
    return c.refuse_as(errors::invalid_access_key_id, "The access key is unknown, revoked or expired.");
  WEIR_TRY(c.chain, verify_signature(r, claimed, found->value.secret, now.value / 1000, host_bucket, c.refuse_as));
  WEIR_CHECK(accounts::check_enabled(*state, found->value.owner));
  c.who = {found->value.owner,  false, {}, found->value.read_only ? ffs::scope::read : ffs::scope::all, id,
           found->value.expires};
  requests_of(*c.node).add(c.x);
  requests_of(*c.node).set_caller(r, c.who);
  c.payload_hash = std::move(claimed.payload_hash);
  return {};
}

task<nothing> serve_s3(s3_call& c) {
  const auto host_bucket = bucket_in_host(c.request().host, c.node->options.s3_domain);
  const auto path = host_bucket.empty() ? c.request().path.substr(1) : host_bucket + c.request().path;
  const auto slash = std::min(path.find('/'), path.size());
  c.bucket = path.substr(0, slash);
  c.key = path.substr(std::min(slash + 1, path.size()));
  WEIR_CHECK(authenticate(c, host_bucket));
  if (c.key.size() > collections::max_path)
    return c.refuse_as(errors::key_too_long, "A key must not be longer than 1024 bytes.");
  if (!is_utf8(c.key))
    return c.refuse_as(errors::invalid_uri, "A key must be valid UTF-8.");
  WEIR_TRY(const auto* found, find_action(c));
  if (!authorize(c.who, access_rule_of(*found)))
    return fail(errc::forbidden, "The access key is read-only.");
  return found->handler(c);
}

} // namespace

std::span<const action> actions() {
  return s3_actions;
}

} // namespace weir::api::s3

namespace weir::api {

http::handler s3_handler(services& node) {
  return [&node](const http::exchange_ptr& x) {
    const auto c = std::make_shared<s3::s3_call>(s3::s3_call{{{}, &node, node.self}, x});
    s3::serve_s3(*c).then([c](const result<nothing>& served) {
      if (!served)
        c->refuse(served.error());
    });
  };
}

} // namespace weir::api
