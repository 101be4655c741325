// GetObjectAttributes and RestoreObject.
#include "node/api/s3/multipart_checksum.hpp"
#include "node/api/s3/restore_tracker.hpp"
#include "node/operations/contents/contents.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

status write_object_parts(const s3_call& c, const collection_entry& entry, xml_writer& out) {
  const auto& r = c.request();
  const auto limit = parse_unsigned(r.header("x-amz-max-parts").value_or("1000"));
  const auto after = parse_unsigned(r.header("x-amz-part-number-marker").value_or("0"));
  if (!limit || !after)
    return fail(errc::invalid_argument, "x-amz-max-parts and x-amz-part-number-marker must be numbers.");
  const std::uint64_t total = entry.part_sizes.size(), page = std::min<std::uint64_t>(*limit, 1000);
  const auto first = std::min(*after, total), end = std::min(first + page, total);
  out.open("ObjectParts").number("PartsCount", total).number("PartNumberMarker", *after);
  out.number("NextPartNumberMarker", end).number("MaxParts", page).flag("IsTruncated", end < total);
  const auto checksum = checksum_of(entry);
  for (auto at = first; at < end; ++at) {
    out.open("Part").number("PartNumber", at + 1).number("Size", entry.part_sizes[at]);
    if (at < checksum.of_parts.size())
      out.text(checksum.kind->element, checksum.of_parts[at]);
    out.close();
  }
  out.close();
  return {};
}

result<bool> is_offloaded_object(const s3_call& c, const collection_entry& entry) {
  WEIR_TRY(const auto found, c.newest()->find<content>(entry.content));
  return found && !found->value.local;
}

} // namespace

task<nothing> get_object_attributes(const s3_call& c) {
  WEIR_TRY(const auto found, find_object(c));
  const auto& entry = found.entry;
  const auto wanted = c.request().fields.joined("x-amz-object-attributes");
  if (wanted.empty())
    return c.refuse_as(errors::invalid_request, "The header x-amz-object-attributes must list the wanted attributes.");
  xml_writer out{"GetObjectAttributesResponse"};
  if (http::has_token(wanted, "ETag"))
    out.text("ETag", entry.etag);
  if (const auto checksum = checksum_of(entry); checksum.kind != nullptr && http::has_token(wanted, "Checksum"))
    out.open("Checksum").text(checksum.kind->element, checksum.value).text("ChecksumType", checksum.type).close();
  if (http::has_token(wanted, "ObjectParts") && !entry.part_sizes.empty())
    WEIR_CHECK(write_object_parts(c, entry, out));
  if (http::has_token(wanted, "StorageClass"))
    out.text("StorageClass", "STANDARD");
  if (http::has_token(wanted, "ObjectSize"))
    out.number("ObjectSize", entry.size);
  auto fields = version_header(c, entry);
  fields.add("Last-Modified", http_time(entry.modified));
  return c.respond(out, std::move(fields));
}

/// The restore continues after the response. Days and the tier are ignored: the copy stays until it is offloaded again.
task<nothing> restore_object(const s3_call& c) {
  pugi::xml_document body;
  if (c.request().has_body)
    WEIR_AWAIT_CHECK(c.read_xml("RestoreRequest", true, body));
  if (body.document_element().child("OutputLocation"))
    co_return fail(errc::unsupported, "An object is restored in place. Remove OutputLocation.");
  WEIR_CO_TRY(const auto found, find_object(c));
  WEIR_CO_TRY(const bool offloaded, is_offloaded_object(c, found.entry));
  const auto id = found.entry.content;
  if (!offloaded) {
    c.restores->finish(id);
    co_return c.respond(200);
  }
  if (c.restores->is_running(id))
    co_return c.refuse_as({"RestoreAlreadyInProgress", 409}, "The object is being restored.");
  if (c.restores->is_full())
    co_return fail(errc::overloaded, "1000 objects are being restored. Try again later.");
  c.restores->start(id);
  auto finish = [restores = c.restores, id](const result<assessed_content>&) {
    restores->finish(id);
  }; // `local_store` logs errors
  call(c, content_ops::restore_request{{id.value}}).then(finish);
  co_return c.respond(202);
}

void add_restore_headers(const s3_call& c, const collection_entry& entry, http::headers& fields) {
  const bool offloaded = is_offloaded_object(c, entry).value_or(false);
  if (offloaded)
    fields.add("Weir-Offloaded", "true");
  if (offloaded && c.restores->is_running(entry.content))
    fields.add("x-amz-restore", R"(ongoing-request="true")");
  else if (!offloaded && (c.restores->is_running(entry.content) || c.restores->has_finished(entry.content)))
    fields.add("x-amz-restore", R"(ongoing-request="false")");
}

} // namespace weir::api::s3
