// Writing, copying and deleting objects.
#include "adapters/http/ranges.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/receive.hpp"
#include "node/api/s3/settings.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// The conditions on the source were evaluated on a snapshot, so the service checks that it is still the same.
result<collections::copy_one_request> copy_request_of(const s3_call& c, const collection& into,
                                                      const entry_condition& condition) {
  WEIR_TRY(const auto named, copy_source(c));
  const auto& source = named.entry;
  collections::copy_one_request copy{{{into.id.value}, c.key}, {}, source.collection.value, source.path, {}, condition};
  copy.source_version = named.version;
  WEIR_TRY(copy.lock, requested_lock(c, into.id));
  if (const auto tagging = c.request().header("x-amz-tagging-directive").value_or("COPY"); tagging == "REPLACE") {
    WEIR_TRY(copy.tags, requested_tags(c));
  } else if (tagging != "COPY") {
    return fail(errc::invalid_argument, "x-amz-tagging-directive must be COPY or REPLACE.");
  }
  for (const auto& field : c.request().fields)
    if (ascii_lower(field.name).starts_with("x-amz-copy-source-if-"))
      copy.source_etag = source.etag;
  const auto directive = c.request().header("x-amz-metadata-directive").value_or("COPY");
  copy.replace_metadata = directive == "REPLACE";
  if (copy.replace_metadata) {
    WEIR_TRY(copy.other_headers, stored_headers(c));
  } else if (directive != "COPY") {
    return fail(errc::invalid_argument, "x-amz-metadata-directive must be COPY or REPLACE.");
  } else if (source.collection == into.id && source.path == c.key && named.version.empty()) {
    return c.refuse_as(errors::invalid_request, "An object can be copied onto itself only to replace its metadata.");
  } else {
    copy.other_headers = source.headers;
    std::erase_if(copy.other_headers, [](const entry_header& header) { // the service keeps these
      return collections::is_internal_header(header) || header.name.starts_with("x-amz-checksum-");
    });
    WEIR_TRY(copy.replace_metadata, drop_derived_metadata(c, copy.other_headers));
    if (copy.replace_metadata)
      copy.source_etag = source.etag;
  }
  return copy;
}

task<nothing> copy_object(const s3_call& c, const collection& into, const entry_condition& condition) {
  WEIR_TRY(auto copy, copy_request_of(c, into, condition));
  return call(c, std::move(copy)).map([&c](const collection_entry& entry) {
    xml_writer out{"CopyObjectResult"};
    out.text("LastModified", iso_time(entry.modified)).text("ETag", http::entity_tag(entry.etag));
    return c.respond(out, stored_object_headers(c, entry));
  });
}

task<nothing> store_object(const s3_call& c, std::shared_ptr<payload_reader> payload, new_object object) {
  object_upload upload{c, c.who.owner};
  WEIR_AWAIT_CHECK(receive_payload(c, *payload, upload));
  if (!payload->checksum().name.empty())
    object.entry.headers.push_back(payload->checksum());
  WEIR_AWAIT(const auto entry, upload.finish(std::move(object)));
  co_return c.respond(200, stored_object_headers(c, entry));
}

collections::remove_many_request removal_from(const s3_call& c, const collection& bucket) {
  collections::remove_many_request removal{{bucket.id.value}};
  removal.bypass_governance = bypasses_governance(c);
  removal.always_mark = true;
  return removal;
}

void write_delete_outcome(xml_writer& out, const std::string& version,
                          const collections::removal_outcomes::item& item) {
  const bool failed = item.code != errc::none;
  out.open(failed ? "Error" : "Deleted").text("Key", item.path).optional("VersionId", version);
  if (failed)
    out.text("Code", code_of(fail(item.code), "NoSuchBucket").name).text("Message", item.message);
  else if (item.delete_marker)
    out.flag("DeleteMarker", true).text("DeleteMarkerVersionId", item.version);
  out.close();
}

} // namespace

task<nothing> put_object(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(const auto condition, write_condition(c));
  if (c.request().params.has("partNumber"))
    return fail(errc::invalid_argument, "partNumber must be sent together with uploadId.");
  if (c.request().params.get("versionId").value_or("null") != "null")
    return fail(errc::invalid_argument, "A version cannot be overwritten. Remove versionId.");
  if (c.request().fields.has("x-amz-copy-source"))
    return copy_object(c, into, condition);
  if (!c.request().fields.has("content-length") && !c.request().has_body)
    return c.refuse_as(errors::missing_content_length, "The request must have a Content-Length header.");
  WEIR_TRY(auto payload, payload_reader::create(c.request(), c.payload_hash, c.chain, true, c.refuse_as));
  WEIR_TRY(auto object, requested_object(c, into, condition, payload->declared_size().value_or(0)));
  return store_object(c, std::move(payload), std::move(object));
}

task<nothing> delete_object(const s3_call& c) {
  WEIR_CO_TRY(const auto from, c.find_bucket());
  auto removal = removal_from(c, from);
  const auto version = c.parameter("versionId");
  removal.entries.push_back({c.key, unquoted(c.request().header("if-match").value_or("")), version});
  WEIR_AWAIT(const auto removed, call(c, std::move(removal)));
  const auto& outcome = removed.items.at(0);
  if (outcome.code != errc::none)
    co_return fail(outcome.code, outcome.message);
  http::headers fields;
  if (outcome.delete_marker)
    fields.add("x-amz-delete-marker", "true");
  if (outcome.delete_marker || !version.empty())
    fields.add("x-amz-version-id", version.empty() ? outcome.version : version);
  co_return c.respond(204, std::move(fields));
}

task<nothing> delete_objects(const s3_call& c) {
  WEIR_CO_TRY(const auto from, c.find_bucket());
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("Delete", true, body));
  const auto root = body.document_element();
  auto removal = removal_from(c, from);
  for (const auto& object : root.children("Object")) {
    if (object.child("Size") || object.child("LastModifiedTime"))
      co_return fail(errc::unsupported, "The only condition of a deletion is the ETag.");
    removal.entries.push_back(
        {object.child_value("Key"), unquoted(object.child_value("ETag")), object.child_value("VersionId")});
  }
  if (removal.entries.empty() || removal.entries.size() > collections::max_listed_entries)
    co_return c.refuse_as(errors::malformed_xml, "A request must delete between 1 and 1000 objects.");
  WEIR_AWAIT(const auto removed, call(c, removal));
  const bool quiet = root.child("Quiet").text().as_bool();
  xml_writer out{"DeleteResult"};
  for (std::size_t at = 0; at < removed.items.size(); ++at)
    if (!quiet || removed.items[at].code != errc::none)
      write_delete_outcome(out, removal.entries.at(at).version, removed.items[at]);
  co_return c.respond(out);
}

} // namespace weir::api::s3
