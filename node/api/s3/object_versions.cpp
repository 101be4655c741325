// Finds the version that a request names, and describes new versions.
#include "actors/collections/backup_writes.hpp"
#include "actors/model/collections/expiry_rules.hpp"
#include "adapters/http/ranges.hpp"
#include "node/api/s3/multipart_checksum.hpp"
#include "node/api/s3/settings.hpp"
#include "node/api/streams/object_upload.hpp"

namespace weir::api::s3 {

result<collections::found_version> find_object(const s3_call& c) {
  const auto r = c.newest();
  const auto version = c.parameter("versionId");
  WEIR_TRY(const auto parent, c.find_bucket(*r, c.bucket));
  WEIR_TRY(auto found, collections::find_version(*r, parent.id, c.key, version));
  if (found && !found->delete_marker)
    return *std::move(found);
  c.response_fields.set("x-amz-delete-marker", found ? "true" : "false");
  if (found)
    c.response_fields.set("x-amz-version-id", found->id());
  if (version.empty())
    return c.refuse_as(errors::no_such_key, "The bucket has no object with this key.");
  if (!found)
    return c.refuse_as(errors::no_such_version, "The object has no such version.");
  c.response_fields.set("Last-Modified", http_time(found->entry.modified));
  c.response_fields.set("Allow", "DELETE");
  return c.refuse_as(errors::method_not_allowed, "The version is a delete marker, which can only be deleted.");
}

result<copied_object> copy_source(const s3_call& c) {
  constexpr std::string_view version_query = "?versionId=";
  auto named = c.request().header("x-amz-copy-source").value_or("");
  named.remove_prefix(named.starts_with('/') ? 1 : 0);
  const auto query = std::min(named.find(version_query), named.size());
  std::string version{named.substr(std::min(query + version_query.size(), named.size()))};
  WEIR_TRY(const auto path, http::percent_decode(named.substr(0, query), true)); // "+" is a space, as in a query
  const auto slash = path.find('/');
  if (slash == std::string::npos || (query < named.size() && version.empty()))
    return fail(errc::invalid_argument, "x-amz-copy-source must be BUCKET/KEY or BUCKET/KEY?versionId=ID.");
  const auto r = c.newest();
  WEIR_TRY(const auto from, c.find_bucket(*r, path.substr(0, slash)));
  WEIR_TRY(auto source, collections::find_version(*r, from.id, path.substr(slash + 1), version));
  if (source && source->delete_marker && !version.empty())
    return c.refuse_as(errors::invalid_request, "The source of the copy is a delete marker.");
  if (!source || source->delete_marker)
    return c.refuse_as(version.empty() ? errors::no_such_key : errors::no_such_version,
                       "The source of the copy does not exist.");
  if (evaluate_conditions(c.request(), "x-amz-copy-source-", source->entry) != read_condition::holds)
    return fail(errc::precondition, "A condition on the source of the copy does not hold.");
  if (source->id() != collections::null_version)
    c.response_fields.set("x-amz-copy-source-version-id", source->id());
  return copied_object{std::move(source->entry), std::move(version)};
}

http::headers version_header(const s3_call& c, const collection_entry& entry) {
  auto id = collections::version_id_of(entry);
  if (id == collections::null_version && !c.request().params.has("versionId"))
    return {};
  return {{"x-amz-version-id", std::move(id)}};
}

void add_expiration_header(const collection_policy& policy, const collection_entry& entry, http::headers& fields) {
  if (const auto expiry = collections::expiry_of(policy, entry))
    fields.add("x-amz-expiration", "expiry-date=\"" + http_time(expiry->time) + "\", rule-id=\""
                                       + http::percent_encode(expiry->rule, true) + "\"");
}

http::headers stored_object_headers(const s3_call& c, const collection_entry& entry) {
  auto fields = version_header(c, entry);
  fields.add("ETag", http::entity_tag(entry.etag));
  fields.add("x-amz-meta-cid", entry.cid.text());
  add_checksum_headers(entry, 0, fields);
  if (const auto warning = collections::backup_warning(*c.newest(), entry.collection, entry.path); !warning)
    fields.add("x-weir-warning", "The node cannot read whether this bucket is a backup.");
  else if (!warning->empty())
    fields.add("x-weir-warning", "This bucket is a backup. Its next run deletes or replaces what its source lacks.");
  if (const auto policy = collections::policy_of(*c.newest(), entry.collection))
    add_expiration_header(*policy, entry, fields);
  return fields;
}

result<std::vector<entry_header>> requested_headers(const s3_call& c, const collection_id& into) {
  WEIR_TRY(auto headers, stored_headers(c));
  WEIR_TRY(const auto tags, requested_tags(c));
  WEIR_TRY(const auto lock, requested_lock(c, into));
  collections::set_tags(headers, tags);
  collections::set_lock(headers, lock);
  return headers;
}

result<new_object> requested_object(const s3_call& c, const collection& into, const entry_condition& condition,
                                    std::uint64_t size) {
  WEIR_TRY(auto headers, requested_headers(c, into.id));
  return prepare_object(c, into, c.key, std::move(headers), condition, size);
}

} // namespace weir::api::s3
