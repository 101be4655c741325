#pragma once
// One authenticated S3 request, and the handlers of S3's actions. A handler either responds, or ends with an error
// that becomes the response. The call lives until its task ends.
#include "actors/collections/version_reads.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/s3/errors.hpp"
#include "node/api/s3/payload.hpp"
#include "node/api/s3/xml_writer.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/core/call.hpp"

namespace pugi {
class xml_document;
}

namespace weir::api::s3 {

class restore_tracker;

struct s3_call : context {
  http::exchange_ptr x{};
  std::string bucket{}, key{};
  std::string payload_hash{};
  signature_chain chain{};
  mutable refusal refuse_as{};
  mutable http::headers response_fields{}; ///< are added to the response, also to an error
  std::optional<http::request> form{};     ///< of a form upload: a request that has the form's fields as its headers
  std::shared_ptr<restore_tracker> restores{};
  std::string response_id = make_uuid(); ///< x-amz-request-id; unlike `request_id`, it differs for each retry
  bool is_upload = false;                ///< it has the bytes of an object or a part, or completes them

  const http::request& request() const { return form ? *form : x->request(); }
  /// Empty when the request does not have it.
  std::string parameter(std::string_view name) const { return std::string{request().params.get(name).value_or("")}; }
  /// A parameter that limits or continues a list. Larger values than `max` mean `max`.
  result<std::uint64_t> count(std::string_view name, std::uint64_t otherwise, std::uint64_t max) const;
  /// Percent-encodes a key if the request has encoding-type=url.
  std::string encoded(const std::string& text) const;

  result<collection> find_bucket() const { return find_bucket(*newest(), bucket); }
  result<collection> find_bucket(const records::reader& r, const std::string& name) const;

  /// Reads and verifies the body, which must be a document with this root.
  task<nothing> read_xml(std::string_view root, bool with_checksum, pugi::xml_document& into) const;

  /// These return the value of a handler that has responded.
  nothing respond(int code, http::headers fields = {}) const;
  nothing respond(xml_writer& document, http::headers fields = {}, int code = 200) const;
  void refuse(const error& e) const;
  http::headers with_response_fields(http::headers fields) const;
};

std::string unquoted(std::string_view etag);

/// The headers of the request that are stored with an object.
result<std::vector<entry_header>> stored_headers(const s3_call& c);
/// Removes the metadata that Weir has derived from other bytes, and that a client sends back with new ones: the change
/// stamp of a sync, and the CID of the object that is replaced. Returns whether there was any.
result<bool> drop_derived_metadata(const s3_call& c, std::vector<entry_header>& headers);
/// What If-Match and If-None-Match demand of the object that a request replaces.
result<entry_condition> write_condition(const s3_call& c);

enum class read_condition : std::uint8_t { holds, not_modified, failed };
/// Evaluates the four conditional headers, whose names start with `prefix`.
read_condition evaluate_conditions(const http::request& r, const std::string& prefix, const collection_entry& entry);

// object_versions.cpp
/// The version that the key and the parameter versionId name. It is no delete marker.
result<collections::found_version> find_object(const s3_call& c);
struct copied_object {
  collection_entry entry;
  std::string version; ///< empty if the request names none
};
/// The version that x-amz-copy-source names, if its conditions hold. The response will have its id.
result<copied_object> copy_source(const s3_call& c);
/// x-amz-version-id, unless the object has no id and the request named none.
http::headers version_header(const s3_call& c, const collection_entry& entry);
/// x-amz-expiration, if a lifecycle rule will delete the current object.
void add_expiration_header(const collection_policy& policy, const collection_entry& entry, http::headers& fields);
/// The headers of the response to a request that has created this object.
http::headers stored_object_headers(const s3_call& c, const collection_entry& entry);
/// `stored_headers`, with the tags and the lock that the request asks for.
result<std::vector<entry_header>> requested_headers(const s3_call& c, const collection_id& into);
/// The object that PutObject or a form is about to write. `size` is 0 if it is not known.
result<new_object> requested_object(const s3_call& c, const collection& into, const entry_condition& condition,
                                    std::uint64_t size);

// buckets.cpp
task<nothing> list_buckets(const s3_call& c);
task<nothing> create_bucket(const s3_call& c);
task<nothing> head_bucket(const s3_call& c);
task<nothing> delete_bucket(const s3_call& c);
task<nothing> get_bucket_location(const s3_call& c);
task<nothing> get_acl(const s3_call& c);
task<nothing> put_acl(const s3_call& c);
task<nothing> list_objects(const s3_call& c);
task<nothing> list_object_versions(const s3_call& c);
// objects.cpp
task<nothing> put_object(const s3_call& c);
task<nothing> delete_object(const s3_call& c);
task<nothing> delete_objects(const s3_call& c);
// form/form_upload.cpp
/// The credentials are fields of the form, so the call has no caller until the file begins.
task<nothing> post_object(s3_call& c);
// get_object.cpp
task<nothing> get_object(const s3_call& c);
// object_attributes.cpp
task<nothing> get_object_attributes(const s3_call& c);
task<nothing> restore_object(const s3_call& c);
/// Tells whether the object is offloaded, and how far its restore is.
void add_restore_headers(const s3_call& c, const collection_entry& entry, http::headers& fields);
// multipart.cpp
task<nothing> create_multipart(const s3_call& c);
task<nothing> upload_part(const s3_call& c);
task<nothing> complete_upload(const s3_call& c);
task<nothing> abort_upload(const s3_call& c);
task<nothing> list_parts(const s3_call& c);
task<nothing> list_uploads(const s3_call& c);

} // namespace weir::api::s3
