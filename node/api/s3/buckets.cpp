// Buckets and their listings.
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"
#include "adapters/http/ranges.hpp"
#include "messages/types/base64.hpp"
#include "node/api/s3/settings.hpp"

#include <algorithm>

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html
bool is_bucket_name(std::string_view name) {
  auto is_alphanumeric = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  auto has = [&](std::string_view part) { return name.find(part) != std::string_view::npos; };
  const bool like_address =
      name.find_first_not_of("0123456789.") == std::string_view::npos && std::ranges::count(name, '.') == 3;
  return name.size() >= 3 && name.size() <= 63 && is_alphanumeric(name.front()) && is_alphanumeric(name.back())
         && std::ranges::all_of(name, [&](char c) { return is_alphanumeric(c) || c == '.' || c == '-'; }) && !has("..")
         && !has(".-") && !has("-.") && !like_address;
}

/// Whether the document says what `get_acl` answers: the owner has full control, and there is no other grant.
bool is_private_acl(const pugi::xml_node& policy, const std::string& owner) {
  const auto grants = policy.child("AccessControlList").children("Grant");
  auto is_owners_grant = [&owner](const pugi::xml_node& grant) {
    return grant.child("Grantee").child_value("ID") == owner
           && std::string_view{grant.child_value("Permission")} == "FULL_CONTROL";
  };
  return (!policy.child("Owner") || policy.child("Owner").child_value("ID") == owner) && grants.begin() != grants.end()
         && std::all_of(grants.begin(), grants.end(), is_owners_grant);
}

enum class list_version : std::uint8_t { v1, v2, versions };

result<collections::list_query> list_query_of(const s3_call& c, list_version version) {
  if (c.request().params.get("encoding-type").value_or("url") != "url")
    return fail(errc::invalid_argument, "encoding-type must be `url`.");
  WEIR_TRY(const auto limit, c.count("max-keys", 1000, 1000));
  auto after = c.parameter(version == list_version::v1   ? "marker"
                           : version == list_version::v2 ? "start-after"
                                                         : "key-marker");
  // A marker is a key as the previous page showed it. Its encoded form sorts elsewhere, which would skip keys.
  if (const auto key = restore_from_xml(after); key != after && !c.request().params.has("encoding-type")) {
    WEIR_TRY(const auto listed, c.find_bucket());
    WEIR_TRY(const auto literal, collections::find_version(*c.newest(), listed.id, after, {}));
    if (!literal)
      after = key;
  }
  if (const auto token = c.parameter("continuation-token"); !token.empty()) {
    const auto decoded = base64_decode(token);
    if (!decoded)
      return fail(errc::invalid_argument, "The continuation token is not one that a listing returned.");
    after = as_text(*decoded);
  }
  return collections::list_query{c.parameter("prefix"), c.parameter("delimiter"), std::move(after), limit};
}

void write_list_position(const s3_call& c, list_version version, const collections::listing& found, xml_writer& out) {
  if (version == list_version::v1) {
    out.text("Marker", c.encoded(c.parameter("marker"))).optional("NextMarker", c.encoded(found.next));
  } else {
    out.number("KeyCount", found.entries.size() + found.folders.size());
    out.optional("StartAfter", c.encoded(c.parameter("start-after")));
    if (const auto token = c.request().params.get("continuation-token"))
      out.text("ContinuationToken", *token);
    out.optional("NextContinuationToken", base64_encode(as_bytes(found.next)));
  }
}

xml_writer begin_listing(const s3_call& c, std::string_view root, const collections::list_query& query,
                         bool truncated) {
  xml_writer out{root};
  out.text("Name", c.bucket).text("Prefix", c.encoded(query.prefix)).optional("Delimiter", c.encoded(query.delimiter));
  out.number("MaxKeys", query.limit).optional("EncodingType", c.parameter("encoding-type"));
  out.flag("IsTruncated", truncated);
  return out;
}

void write_listed_bytes(xml_writer& out, const collection_entry& entry) {
  out.text("ETag", http::entity_tag(entry.etag)).number("Size", entry.size).text("StorageClass", "STANDARD");
}

nothing end_listing(const s3_call& c, xml_writer& out, const std::vector<std::string>& folders) {
  for (const auto& folder : folders)
    out.open("CommonPrefixes").text("Prefix", c.encoded(folder)).close();
  return c.respond(out);
}

} // namespace

/// A collection whose name S3 does not allow is not listed. Clients reach it by its id.
task<nothing> list_buckets(const s3_call& c) {
  WEIR_TRY(auto left, c.count("max-buckets", 10'000, 10'000));
  const auto r = c.newest();
  const auto prefix = c.parameter("prefix");
  WEIR_TRY(const auto only, bucket_limit_of(c.who, *r));
  const bool is_grant = credentials::grant_use_of(c.who).has_value();
  auto last = c.parameter("continuation-token");
  xml_writer out{"ListAllMyBucketsResult"};
  out.owner("Owner", c.who.owner.value).open("Buckets");
  bool truncated = false;
  auto write = [&](const stored<collection_name>& row) {
    if (row.value.name <= last || !is_bucket_name(row.value.name)
        || (!only.empty() && (is_grant ? row.value.id.value : row.value.name) != only))
      return true;
    truncated = left-- == 0;
    if (const auto found = r->get<collection>(row.value.id); found && !truncated) {
      last = row.value.name;
      out.open("Bucket").text("Name", last).text("CreationDate", iso_time(found->value.created)).close();
    }
    return !truncated;
  };
  WEIR_CHECK(r->each<collection_name>(write, {records::encode_prefix(c.who.owner) + prefix, {}}));
  return c.respond(out.close().optional("Prefix", prefix).optional("ContinuationToken", truncated ? last : ""));
}

/// Succeeds for a bucket that the caller already has, as S3 does in us-east-1. A location in the body is ignored.
task<nothing> create_bucket(const s3_call& c) {
  if (!is_bucket_name(c.bucket))
    co_return c.refuse_as(errors::invalid_bucket_name,
                          "A bucket name must have 3 to 63 lower-case letters, digits, dots and hyphens.");
  // As in S3, a new bucket keeps no versions, and no rule removes those that it keeps later.
  collections::create_request request{c.bucket};
  auto& policy = request.policy;
  policy.object_lock = http::same_name(c.request().header("x-amz-bucket-object-lock-enabled").value_or(""), "true");
  policy.versions = policy.object_lock || is_append_only(c.who);
  policy.keep_last = policy.keep_hourly = policy.keep_daily = policy.keep_weekly = policy.keep_monthly = 0;
  policy.keep_yearly = 0;
  policy.keep_within.emplace();
  WEIR_AWAIT_RESULT(const auto created, call(c, request));
  if (!created && created.error().code != errc::already_exists)
    co_return created.error();
  if (!created && policy.object_lock) { // the client must not believe that an older bucket has a lock
    WEIR_CO_TRY(const auto existing, find_settings(c));
    if (!existing.policy.object_lock)
      co_return c.refuse_as({"BucketAlreadyOwnedByYou", 409}, "You already have this bucket, without object lock.");
  }
  co_return c.respond(200, {{"Location", "/" + c.bucket}});
}

task<nothing> head_bucket(const s3_call& c) {
  WEIR_CHECK(c.find_bucket());
  return c.respond(200, {{"x-amz-bucket-region", "us-east-1"}});
}

task<nothing> delete_bucket(const s3_call& c) {
  WEIR_CO_TRY(const auto found, c.find_bucket());
  WEIR_AWAIT_RESULT(const auto removed, call(c, collections::remove_request{{found.id.value}}));
  if (removed)
    co_return c.respond(204);
  co_return removed.error().code == errc::precondition
      ? c.refuse_as(errors::bucket_not_empty, "The bucket is not empty.")
      : removed.error();
}

task<nothing> get_bucket_location(const s3_call& c) {
  WEIR_CHECK(c.find_bucket());
  xml_writer us_east_1{"LocationConstraint"};
  return c.respond(us_east_1);
}

/// Every bucket and object is private to its owner.
task<nothing> get_acl(const s3_call& c) {
  WEIR_TRY(const auto found, c.find_bucket());
  if (!c.key.empty())
    WEIR_CHECK(find_object(c));
  xml_writer out{"AccessControlPolicy"};
  out.owner("Owner", found.owner.value).open("AccessControlList").open("Grant");
  out.open("Grantee", R"( xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="CanonicalUser")");
  out.text("ID", found.owner.value).text("DisplayName", found.owner.value).close();
  return c.respond(out.text("Permission", "FULL_CONTROL"));
}

/// Succeeds only for an ACL that changes nothing. `check_key_and_headers` has refused the other canned ACLs.
task<nothing> put_acl(const s3_call& c) {
  WEIR_CO_TRY(const auto found, c.find_bucket());
  if (!c.key.empty())
    WEIR_CO_CHECK(find_object(c));
  bool is_private = !c.request().header("x-amz-acl").value_or("").empty();
  if (c.request().has_body) {
    pugi::xml_document body;
    WEIR_AWAIT_RESULT(const auto read, c.read_xml("AccessControlPolicy", true, body));
    if (!read && c.refuse_as.code_for(read.error(), {}).name != errors::malformed_xml.name)
      co_return read.error();
    if (read)
      is_private = is_private_acl(body.document_element(), found.owner.value);
  }
  if (!is_private)
    co_return fail(errc::unsupported, "Every bucket and object is private. The only ACL is `x-amz-acl: private`, or a "
                                      "document that grants FULL_CONTROL to the owner alone.");
  co_return c.respond(200);
}

/// ListObjects and ListObjectsV2.
task<nothing> list_objects(const s3_call& c) {
  const auto version = c.parameter("list-type") == "2" ? list_version::v2 : list_version::v1;
  const auto r = c.newest();
  WEIR_TRY(const auto parent, c.find_bucket(*r, c.bucket));
  WEIR_TRY(const auto query, list_query_of(c, version));
  WEIR_TRY(auto found, collections::list(*r, parent.id, query));
  // A backup program stops at a listed object that it cannot read, and a sync tool would not upload it again.
  std::erase_if(found.entries, [&r](const collection_entry& entry) { return collections::is_unrecovered(*r, entry); });
  auto out = begin_listing(c, "ListBucketResult", query, !found.next.empty());
  write_list_position(c, version, found, out);
  const bool with_owner = version != list_version::v2 || c.parameter("fetch-owner") == "true";
  for (const auto& entry : found.entries) {
    out.open("Contents").text("Key", c.encoded(entry.path)).text("LastModified", iso_time(entry.modified));
    write_listed_bytes(out, entry);
    if (with_owner)
      out.owner("Owner", parent.owner.value);
    out.close();
  }
  return end_listing(c, out, found.folders);
}

task<nothing> list_object_versions(const s3_call& c) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, c.find_bucket(*r, c.bucket));
  WEIR_TRY(auto paths, list_query_of(c, list_version::versions));
  const collections::version_query query{std::move(paths), c.parameter("version-id-marker")};
  if (query.after.empty() && !query.after_version.empty())
    return fail(errc::invalid_argument, "version-id-marker must be sent together with key-marker.");
  WEIR_TRY(const auto found, collections::list_versions(*r, parent.id, query));
  auto out = begin_listing(c, "ListVersionsResult", query, !found.next.empty());
  out.text("KeyMarker", c.encoded(c.parameter("key-marker"))).text("VersionIdMarker", query.after_version);
  if (!found.next.empty())
    out.text("NextKeyMarker", c.encoded(found.next)).text("NextVersionIdMarker", found.next_version);
  for (const auto& version : found.versions) {
    out.open(version.delete_marker ? "DeleteMarker" : "Version").text("Key", c.encoded(version.entry.path));
    out.text("VersionId", version.id()).flag("IsLatest", version.latest);
    out.text("LastModified", iso_time(version.entry.modified));
    if (!version.delete_marker)
      write_listed_bytes(out, version.entry);
    out.owner("Owner", parent.owner.value).close();
  }
  return end_listing(c, out, found.folders);
}

} // namespace weir::api::s3
