// Multipart uploads.
#include "actors/model/collections/expiry_rules.hpp"
#include "adapters/http/ranges.hpp"
#include "messages/types/base64.hpp"
#include "node/api/s3/multipart_checksum.hpp"
#include "node/api/s3/object_reader.hpp"
#include "node/api/s3/receive.hpp"
#include "node/operations/collections/upload_homes.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr std::uint64_t min_part_size = 5 << 20;

result<collections::multipart_request> named_upload(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  return collections::multipart_request{{{into.id.value}, c.key}, c.parameter("uploadId")};
}

/// A part keeps its checksum as "ELEMENT:VALUE".
std::string part_checksum(const entry_header& header) {
  const auto* kind = std::ranges::find(checksum_kinds, header.name, &checksum_kind::header);
  return kind == checksum_kinds.end() ? std::string{} : std::string{kind->element} + ":" + header.value;
}

result<http::content_range> copied_range(const s3_call& c, std::uint64_t size) {
  const auto text = c.request().header("x-amz-copy-source-range");
  if (!text)
    return http::content_range{0, size, {}};
  const auto range = text->starts_with("bytes=")
                         ? http::parse_content_range("bytes " + std::string{text->substr(6)} + "/*")
                         : std::nullopt;
  if (!range)
    return fail(errc::invalid_argument, "x-amz-copy-source-range must be bytes=FIRST-LAST.");
  if (range->offset >= size || range->length == 0 || range->length > size - range->offset)
    return fail(errc::invalid_range, "x-amz-copy-source-range is outside the source.");
  return *range;
}

task<nothing> copy_part(const s3_call& c, finish_part part) {
  WEIR_CO_TRY(const auto named, copy_source(c));
  const auto& source = named.entry;
  WEIR_CO_TRY(const auto range, copied_range(c, source.size));
  const auto* kind = checksum_of(part.upload).kind;
  const auto sum = kind != nullptr ? start_checksum(kind->header) : running_checksum{};
  object_upload upload{c, c.who.owner};
  for (object_reader reader{c, source, range.offset, range.length}; !reader.at_end();) {
    if (!c.x->open())
      co_return fail(errc::cancelled);
    WEIR_AWAIT(const auto piece, reader.next());
    upload.write(piece.view);
    if (kind != nullptr)
      sum.update(piece.view);
    if (upload.pump().congested())
      WEIR_AWAIT_CHECK(upload.pump().sent());
  }
  xml_writer out{"CopyPartResult"};
  if (kind != nullptr) {
    const auto value = base64_encode(sum.finish());
    part.part.checksum = part_checksum({std::string{kind->header}, value});
    out.text(kind->element, value);
  }
  WEIR_AWAIT(const auto made, upload.finish(std::move(part)));
  co_return c.respond(out.text("LastModified", iso_time(made.modified)).text("ETag", http::entity_tag(made.etag)));
}

task<nothing> store_part(const s3_call& c, finish_part part) {
  WEIR_CO_TRY(const auto payload, payload_reader::create(c.request(), c.payload_hash, c.chain, true, c.refuse_as));
  object_upload upload{c, c.who.owner};
  WEIR_AWAIT_CHECK(receive_payload(c, *payload, upload));
  part.part.checksum = part_checksum(payload->checksum());
  WEIR_AWAIT(const auto made, upload.finish(std::move(part)));
  co_return c.respond(200, upload_headers(made.etag, payload->checksum()));
}

/// The numbers, ETags and checksums that the request lists.
result<std::vector<multipart_part>> listed_parts(const s3_call& c, const pugi::xml_node& root) {
  std::vector<multipart_part> parts;
  for (const auto& element : root.children("Part")) {
    const auto number = parse_unsigned(element.child_value("PartNumber")).value_or(0);
    if (number == 0 || number > collections::max_parts)
      return c.refuse_as(errors::invalid_part, "A part number must be between 1 and 10000.");
    if (!parts.empty() && number <= parts.back().number)
      return c.refuse_as(errors::invalid_part_order, "The parts must be listed in ascending order.");
    parts.push_back({static_cast<std::uint32_t>(number), unquoted(element.child_value("ETag")), {}});
    for (const auto& kind : checksum_kinds)
      if (const std::string value = element.child_value(std::string{kind.element}.c_str()); !value.empty())
        parts.back().checksum = std::string{kind.element} + ":" + value;
  }
  if (parts.empty())
    return c.refuse_as(errors::malformed_xml, "The request must list at least one part.");
  return parts;
}

/// Replaces each listed part with the stored one.
status match_parts(const s3_call& c, const std::vector<part_view>& stored_parts, std::vector<multipart_part>& listed) {
  for (auto& part : listed) {
    const auto found = std::ranges::lower_bound(stored_parts, part.number, {}, &multipart_part::number);
    if (found == stored_parts.end() || found->number != part.number || found->etag != part.etag
        || (!part.checksum.empty() && !found->checksum.empty() && part.checksum != found->checksum))
      return c.refuse_as(errors::invalid_part,
                         "Part " + std::to_string(part.number) + " is missing or has another ETag or checksum.");
    if (found->size < min_part_size && &part != &listed.back())
      return c.refuse_as(errors::entity_too_small, "Every part but the last must have at least 5 MiB.");
    part = *found;
  }
  return {};
}

nothing respond_completed(const s3_call& c, const collection_entry& entry) {
  xml_writer out{"CompleteMultipartUploadResult"};
  out.text("Location", c.request().raw_path).text("Bucket", c.bucket).text("Key", c.key);
  if (const auto checksum = checksum_of(entry); checksum.kind != nullptr)
    out.text(checksum.kind->element, checksum.value).text("ChecksumType", checksum.type);
  return c.respond(out.text("ETag", http::entity_tag(entry.etag)), stored_object_headers(c, entry));
}

/// Tells when a lifecycle rule will abort the upload.
result<http::headers> abort_headers(const s3_call& c, const multipart_upload& upload) {
  WEIR_TRY(const auto policy, collections::policy_of(*c.newest(), upload.collection));
  const auto expiry = collections::upload_expiry(policy, upload.path, upload.created);
  if (!expiry)
    return http::headers{};
  return http::headers{{"x-amz-abort-date", http_time(expiry->time)},
                       {"x-amz-abort-rule-id", http::percent_encode(expiry->rule, true)}};
}

void write_declared_checksum(xml_writer& out, const multipart_upload& upload) {
  if (const auto checksum = checksum_of(upload); checksum.kind != nullptr)
    out.text("ChecksumAlgorithm", algorithm_name(*checksum.kind)).text("ChecksumType", checksum.type);
}

} // namespace

task<nothing> create_multipart(const s3_call& c) {
  WEIR_CO_TRY(const auto into, c.find_bucket());
  collections::begin_multipart_request begin{{{into.id.value}, c.key}};
  WEIR_CO_TRY(begin.other_headers, requested_headers(c, into.id));
  WEIR_CO_CHECK(declare_checksum(c, begin.other_headers));
  WEIR_AWAIT(const auto upload, call(c, std::move(begin)));
  WEIR_CO_TRY(auto fields, abort_headers(c, upload));
  if (const auto checksum = checksum_of(upload); checksum.kind != nullptr) {
    fields.add("x-amz-checksum-algorithm", std::string{algorithm_name(*checksum.kind)});
    fields.add("x-amz-checksum-type", std::string{checksum.type});
  }
  xml_writer out{"InitiateMultipartUploadResult"};
  co_return c.respond(out.text("Bucket", c.bucket).text("Key", c.key).text("UploadId", upload.id), std::move(fields));
}

task<nothing> upload_part(const s3_call& c) {
  const auto number = parse_unsigned(c.parameter("partNumber")).value_or(0);
  if (number == 0 || number > collections::max_parts)
    return fail(errc::invalid_argument, "partNumber must be between 1 and 10000.");
  WEIR_TRY(const auto named, named_upload(c));
  WEIR_TRY(const auto found, collections::find_multipart(c.who, *c.node->commits.records, named));
  const finish_part part{found.upload, {static_cast<std::uint32_t>(number), {}, {}}};
  return c.request().fields.has("x-amz-copy-source") ? copy_part(c, part) : store_part(c, part);
}

task<nothing> complete_upload(const s3_call& c) {
  WEIR_CO_TRY(const auto named, named_upload(c));
  WEIR_CO_TRY(const auto condition, write_condition(c));
  pugi::xml_document body;
  WEIR_AWAIT_CHECK(c.read_xml("CompleteMultipartUpload", false, body));
  WEIR_CO_TRY(const auto listed, listed_parts(c, body.document_element()));
  WEIR_AWAIT_RESULT(const auto upload, call(c, get_multipart_request{named}));
  if (!upload) { // a client that lost the response repeats the request
    const auto entry = collections::get_entry(*c.newest(), collection_id{named.id}, c.key);
    if (!entry || entry->value.etag != collections::multipart_etag(listed))
      co_return upload.error();
    co_return respond_completed(c, entry->value);
  }
  if (!condition.etag.empty()) // the service's error would be taken for a missing upload
    WEIR_CO_CHECK(find_object(c));
  collections::complete_multipart_request complete{named, 0, !condition.absent, condition.etag, listed};
  WEIR_CO_CHECK(match_parts(c, upload->parts, complete.verified_parts));
  WEIR_AWAIT(complete.checksum, verify_multipart(c, *upload, listed, complete.verified_parts));
  WEIR_AWAIT(const auto entry, call(c, std::move(complete)));
  co_return respond_completed(c, entry);
}

task<nothing> abort_upload(const s3_call& c) {
  WEIR_TRY(const auto named, named_upload(c));
  return call(c, collections::abort_multipart_request{named}).map([&c](nothing) { return c.respond(204); });
}

task<nothing> list_parts(const s3_call& c) {
  WEIR_CO_TRY(const auto named, named_upload(c));
  WEIR_AWAIT(auto upload, call(c, get_multipart_request{named}));
  WEIR_CO_TRY(const auto limit, c.count("max-parts", 1000, 1000));
  WEIR_CO_TRY(const auto after, c.count("part-number-marker", 0, collections::max_parts));
  auto& parts = upload.parts;
  std::erase_if(parts, [after](const multipart_part& part) { return part.number <= after; });
  xml_writer out{"ListPartsResult"};
  out.text("Bucket", c.bucket).text("Key", c.key).text("UploadId", upload.id).text("StorageClass", "STANDARD");
  out.owner("Initiator", c.who.owner.value).owner("Owner", c.who.owner.value).flag("IsTruncated", parts.size() > limit);
  write_declared_checksum(out, upload);
  parts.resize(std::min<std::size_t>(parts.size(), limit));
  out.number("MaxParts", limit).number("PartNumberMarker", after);
  out.number("NextPartNumberMarker", parts.empty() ? after : parts.back().number);
  for (const auto& part : parts) {
    out.open("Part").number("PartNumber", part.number).text("LastModified", iso_time(part.modified));
    out.text("ETag", http::entity_tag(part.etag)).number("Size", part.size);
    if (const auto colon = part.checksum.find(':'); colon != std::string::npos)
      out.text(part.checksum.substr(0, colon), part.checksum.substr(colon + 1));
    out.close();
  }
  WEIR_CO_TRY(auto fields, abort_headers(c, upload));
  co_return c.respond(out, std::move(fields));
}

task<nothing> list_uploads(const s3_call& c) {
  WEIR_CO_TRY(const auto into, c.find_bucket());
  WEIR_CO_TRY(const auto limit, c.count("max-uploads", 1000, 1000));
  const auto prefix = c.parameter("prefix"), delimiter = c.parameter("delimiter"), marker = c.parameter("key-marker");
  xml_writer out{"ListMultipartUploadsResult"};
  out.text("Bucket", c.bucket)
      .text("KeyMarker", c.encoded(marker))
      .text("UploadIdMarker", c.parameter("upload-id-marker"));
  out.optional("Prefix", c.encoded(prefix)).optional("Delimiter", c.encoded(delimiter)).number("MaxUploads", limit);
  out.optional("EncodingType", c.parameter("encoding-type"));
  std::string last_key = marker, last_id;
  std::uint64_t listed = 0;
  auto write = [&](const multipart_upload& upload) {
    const auto end = delimiter.empty() ? std::string::npos : upload.path.find(delimiter, prefix.size());
    const auto folder = end == std::string::npos ? std::string{} : upload.path.substr(0, end + delimiter.size());
    if (!folder.empty() && folder == last_key)
      return true;
    if (++listed > limit)
      return false;
    last_key = folder.empty() ? upload.path : folder;
    last_id = folder.empty() ? upload.id : "";
    if (folder.empty()) {
      out.open("Upload")
          .text("Key", c.encoded(upload.path))
          .text("UploadId", upload.id)
          .text("StorageClass", "STANDARD");
      out.owner("Initiator", c.who.owner.value).owner("Owner", c.who.owner.value);
      write_declared_checksum(out, upload);
      out.text("Initiated", iso_time(upload.created)).close();
    } else {
      out.open("CommonPrefixes").text("Prefix", c.encoded(folder)).close();
    }
    return true;
  };
  const upload_key key{{}, into.id, prefix};
  WEIR_AWAIT(const auto all, list_multipart_uploads(c, key, marker, c.parameter("upload-id-marker")));
  std::ignore = std::ranges::find_if_not(all, write);
  out.flag("IsTruncated", listed > limit)
      .text("NextKeyMarker", c.encoded(last_key))
      .text("NextUploadIdMarker", last_id);
  co_return c.respond(out);
}

} // namespace weir::api::s3
