#pragma once
// The handlers that read and change the settings of a bucket or of one version of an object. The
// collections service stores the settings and enforces them, except for CORS.
#include "actors/collections/version_requests.hpp"
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

/// The call's bucket.
struct bucket_settings {
  collection_id id;
  collection_policy policy;
};
result<bucket_settings> find_settings(const s3_call& c);
task<nothing> change_settings(const s3_call& c, const collection_id& id, collections::policy_change change);
/// The text of a `collection_document`; empty if there is none.
result<std::string> document_of(const records::reader& state, const collection_id& id, const std::string& name);
/// A 404 with this code.
error not_configured(const s3_call& c, std::string_view code, std::string_view setting);

// settings/bucket_settings.cpp
task<nothing> get_bucket_versioning(const s3_call& c);
task<nothing> put_bucket_versioning(const s3_call& c);
task<nothing> get_lifecycle(const s3_call& c);
task<nothing> put_lifecycle(const s3_call& c);
task<nothing> delete_lifecycle(const s3_call& c);

// settings/cors.cpp
task<nothing> get_cors(const s3_call& c);
task<nothing> put_cors(const s3_call& c);
task<nothing> delete_cors(const s3_call& c);
/// Answers OPTIONS, which is never signed.
task<nothing> answer_preflight(const s3_call& c);
/// Adds the headers of the matching rule, if the request has an Origin and the key reaches the bucket.
status add_cors_headers(const s3_call& c, const records::reader& state, const s3_key& key);

// settings/object_lock.cpp
task<nothing> get_lock_configuration(const s3_call& c);
task<nothing> put_lock_configuration(const s3_call& c);
task<nothing> get_retention(const s3_call& c);
task<nothing> put_retention(const s3_call& c);
task<nothing> get_legal_hold(const s3_call& c);
task<nothing> put_legal_hold(const s3_call& c);
/// The lock that the x-amz-object-lock- headers ask for.
result<collections::version_lock> requested_lock(const s3_call& c, const collection_id& into);
void add_lock_headers(const collection_entry& entry, http::headers& fields);
bool bypasses_governance(const s3_call& c);

// settings/tagging.cpp
task<nothing> get_bucket_tagging(const s3_call& c);
task<nothing> put_bucket_tagging(const s3_call& c);
task<nothing> delete_bucket_tagging(const s3_call& c);
task<nothing> get_object_tagging(const s3_call& c);
task<nothing> put_object_tagging(const s3_call& c);
task<nothing> delete_object_tagging(const s3_call& c);
/// The tags in x-amz-tagging, or in the field `tagging` of a form.
result<std::vector<entry_tag>> requested_tags(const s3_call& c);
/// Applies the change to the version that the call names, and responds with `code`.
task<nothing> change_version(const s3_call& c, collections::change_version_request change, int code);

// settings/unconfigured.cpp
task<nothing> get_absent_setting(const s3_call& c);
task<nothing> delete_absent_setting(const s3_call& c);

} // namespace weir::api::s3
