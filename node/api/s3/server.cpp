// Authenticates a request and finds its action.
#include "node/api/s3/server.hpp"

#include "actors/collections/upload_outcomes.hpp"
#include "messages/types/text.hpp"
#include "node/api/cluster/upload_relay.hpp"
#include "node/api/s3/admission.hpp"
#include "node/api/s3/restore_tracker.hpp"
#include "node/api/s3/settings.hpp"
#include "node/api/streams/object_upload.hpp"
#include "node/operations/contents/contents.hpp"

#include <algorithm>

namespace weir::api::s3 {

namespace {

using schema::type_of;

constexpr auto reads_bucket = type_of<collection_request>, changes_bucket = type_of<collections::change_request>;
constexpr auto reads_object = type_of<collections::version_selector>;
constexpr auto changes_version = type_of<collections::change_version_request>;

constexpr auto s3_actions = std::to_array<action>({
    {resource::service, http::method::get, "", list_buckets, type_of<collection_ops::list_request>},
    {resource::bucket, http::method::head, "", head_bucket, type_of<collection_request>},
    {resource::bucket, http::method::get, "", list_objects, type_of<collection_request>},
    {resource::bucket, http::method::get, "versions", list_object_versions, type_of<collection_request>},
    {resource::bucket, http::method::get, "location", get_bucket_location, type_of<collection_request>},
    {resource::bucket, http::method::get, "versioning", get_bucket_versioning, type_of<collection_request>},
    {resource::bucket, http::method::get, "acl", get_acl, type_of<collection_request>},
    {resource::bucket, http::method::get, "uploads", list_uploads, type_of<collection_request>},
    {resource::bucket, http::method::put, "", create_bucket, type_of<collections::create_request>},
    {resource::bucket, http::method::post, "delete", delete_objects, type_of<collections::remove_many_request>},
    {resource::bucket, http::method::del, "", delete_bucket, type_of<collections::remove_request>},
    {resource::bucket, http::method::put, "acl", put_acl, changes_bucket},
    {resource::bucket, http::method::put, "versioning", put_bucket_versioning, changes_bucket},
    {resource::bucket, http::method::get, "lifecycle", get_lifecycle, reads_bucket},
    {resource::bucket, http::method::put, "lifecycle", put_lifecycle, changes_bucket},
    {resource::bucket, http::method::del, "lifecycle", delete_lifecycle, changes_bucket},
    {resource::bucket, http::method::get, "cors", get_cors, reads_bucket},
    {resource::bucket, http::method::put, "cors", put_cors, type_of<collections::set_document_request>},
    {resource::bucket, http::method::del, "cors", delete_cors, type_of<collections::set_document_request>},
    {resource::bucket, http::method::get, "tagging", get_bucket_tagging, reads_bucket},
    {resource::bucket, http::method::put, "tagging", put_bucket_tagging, changes_bucket},
    {resource::bucket, http::method::del, "tagging", delete_bucket_tagging, changes_bucket},
    {resource::bucket, http::method::get, "object-lock", get_lock_configuration, reads_bucket},
    {resource::bucket, http::method::put, "object-lock", put_lock_configuration, changes_bucket},
    {resource::bucket, http::method::get, "policy", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "policy", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "website", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "website", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "replication", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "replication", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "encryption", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "encryption", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "publicAccessBlock", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "publicAccessBlock", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "ownershipControls", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::del, "ownershipControls", delete_absent_setting, changes_bucket},
    {resource::bucket, http::method::get, "policyStatus", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::get, "requestPayment", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::get, "logging", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::get, "notification", get_absent_setting, reads_bucket},
    {resource::bucket, http::method::get, "accelerate", get_absent_setting, reads_bucket},
    {resource::object, http::method::get, "", get_object, reads_object},
    {resource::object, http::method::get, "acl", get_acl, reads_object},
    {resource::object, http::method::get, "tagging", get_object_tagging, reads_object},
    {resource::object, http::method::get, "uploadId", list_parts, type_of<get_multipart_request>},
    {resource::object, http::method::put, "", put_object, type_of<put_entry_request>},
    {resource::object, http::method::put, "uploadId", upload_part, type_of<put_part_request>},
    {resource::object, http::method::post, "uploads", create_multipart, type_of<collections::begin_multipart_request>},
    {resource::object, http::method::post, "uploadId", complete_upload,
     type_of<collections::complete_multipart_request>},
    {resource::object, http::method::del, "", delete_object, type_of<collections::remove_many_request>},
    {resource::object, http::method::del, "uploadId", abort_upload, type_of<collections::abort_multipart_request>},
    {resource::object, http::method::put, "acl", put_acl, changes_version},
    {resource::object, http::method::put, "tagging", put_object_tagging, changes_version},
    {resource::object, http::method::del, "tagging", delete_object_tagging, changes_version},
    {resource::object, http::method::get, "retention", get_retention, reads_object},
    {resource::object, http::method::put, "retention", put_retention, changes_version},
    {resource::object, http::method::get, "legal-hold", get_legal_hold, reads_object},
    {resource::object, http::method::put, "legal-hold", put_legal_hold, changes_version},
    {resource::object, http::method::get, "attributes", get_object_attributes, reads_object},
    {resource::object, http::method::post, "restore", restore_object, type_of<content_ops::restore_request>},
});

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

result<const action*> find_action(const s3_call& c) {
  const auto& r = c.request();
  if (r.params.get("versionId") == "")
    return fail(errc::invalid_argument, "versionId must not be empty.");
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
  WEIR_TRY(const auto key, find_access_key(c, claimed.access_key));
  WEIR_TRY(c.chain, verify_signature(r, claimed, key.secret, c.now().value / 1000, host_bucket, c.refuse_as));
  c.payload_hash = std::move(claimed.payload_hash);
  return admit_key(c, key);
}

bool is_form_upload(const s3_call& c) {
  return c.request().verb == http::method::post && !c.bucket.empty() && c.key.empty() && c.request().raw_query.empty();
}

task<nothing> continue_upload(s3_call& c, const action& found) {
  WEIR_CO_TRY(const auto into, c.find_bucket());
  const upload_key key{c.parameter("uploadId"), into.id, c.key};
  WEIR_AWAIT(const bool is_relayed, relay_upload(c, c.x, relayed_listener::s3, key));
  if (!is_relayed)
    WEIR_AWAIT_CHECK(found.handler(c));
  co_return nothing{};
}

task<nothing> serve_s3(s3_call& c) {
  const auto host_bucket = bucket_in_host(c.request().host, c.node->options.s3_domain);
  const auto path = host_bucket.empty() ? c.request().path.substr(1) : host_bucket + c.request().path;
  const auto slash = std::min(path.find('/'), path.size());
  c.bucket = path.substr(0, slash);
  c.key = path.substr(std::min(slash + 1, path.size()));
  if (c.request().verb == http::method::options)
    return answer_preflight(c);
  c.is_upload = is_form_upload(c);
  if (c.is_upload)
    return post_object(c);
  WEIR_CHECK(authenticate(c, host_bucket));
  WEIR_CHECK(check_key_and_headers(c));
  WEIR_TRY(const auto* found, find_action(c));
  c.is_upload = found->handler == put_object || found->handler == upload_part || found->handler == complete_upload;
  WEIR_CHECK(authorize_action(c, found->request()));
  return c.node->cluster && found->subresource == "uploadId" ? continue_upload(c, *found) : found->handler(c);
}

} // namespace

std::span<const action> actions() {
  return s3_actions;
}

} // namespace weir::api::s3

namespace weir::api {

http::handler s3_handler(services& node) {
  return [&node, restores = std::make_shared<s3::restore_tracker>()](const http::exchange_ptr& x) {
    const auto c = std::make_shared<s3::s3_call>(s3::s3_call{{{}, &node, node.self}, x});
    c->restores = restores;
    s3::serve_s3(*c).then([c](const result<nothing>& served) {
      if (served)
        return;
      if (c->is_upload && !c->who.owner.value.empty() && c->node->actors.directory)
        c->node->actors.directory->notify(collections::note_upload{c->who, c->bucket, served.error(), c->key,
                                                                   c->x->request().content_length.value_or(0)});
      c->refuse(served.error());
    });
  };
}

} // namespace weir::api
