// Multipart uploads.
#include "actors/collections/multipart_store.hpp"
#include "adapters/http/ranges.hpp"
#include "node/api/s3/multipart_checksum.hpp"
#include "node/api/s3/object_reader.hpp"
#include "node/api/s3/receive.hpp"

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr std::uint64_t min_part_size = 5 << 20;

result<found_multipart> find_s3_upload(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  return find_multipart(c, {{{into.id.value}, c.key}, c.parameter("uploadId")});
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
    return s3_error("InvalidArgument", "x-amz-copy-source-range must be bytes=FIRST-LAST.");
  if (range->offset >= size || range->length == 0 || range->length > size - range->offset)
    return s3_error("InvalidRange", "x-amz-copy-source-range is outside the source.");
  return *range;
}

status copy_part(const s3_call& c, const finish_part& part) {
  WEIR_TRY(const auto source, copy_source(c));
  WEIR_TRY(const auto range, copied_range(c, source.size));
  const auto done = c.then<multipart_part>([](const s3_call& call, const multipart_part& made) {
    xml_writer out{"CopyPartResult"};
    call.respond(out.text("LastModified", iso_time(made.modified)).text("ETag", http::entity_tag(made.etag)));
  });
  auto upload = std::make_shared<object_upload>(c, c.who.owner);
  auto take = [upload, part, done, x = c.x](const http::owned_bytes& piece, const std::function<void()>& more) {
    upload->write(piece.view);
    if (!more)
      upload->finish(part, done);
    else if (x->open())
      upload->when_ready([more, done](const status& ready) { ready ? more() : done(ready.error()); });
  };
  if (range.length == 0)
    take({}, {});
  else
    read_object_range(c, source, range.offset, range.length, {take, [done](const error& e) { done(e); }});
  return {};
}

/// The numbers, ETags and checksums that the request lists.
result<std::vector<multipart_part>> listed_parts(const pugi::xml_node& root) {
  std::vector<multipart_part> parts;
  for (const auto& element : root.children("Part")) {
    const auto number = parse_unsigned(element.child_value("PartNumber")).value_or(0);
    if (number == 0 || number > collections::max_parts)
      return s3_error("InvalidPart", "A part number must be between 1 and 10000.");
    if (!parts.empty() && number <= parts.back().number)
      return s3_error("InvalidPartOrder", "The parts must be listed in ascending order.");
    parts.push_back({static_cast<std::uint32_t>(number), unquoted(element.child_value("ETag")), {}});
    for (const auto& kind : checksum_kinds)
      if (const std::string value = element.child_value(std::string{kind.element}.c_str()); !value.empty())
        parts.back().checksum = std::string{kind.element} + ":" + value;
  }
  if (parts.empty())
    return s3_error("MalformedXML", "The request must list at least one part.");
  return parts;
}

/// Replaces each listed part with the stored one.
status match_parts(const std::vector<multipart_part>& stored_parts, std::vector<multipart_part>& listed) {
  for (auto& part : listed) {
    const auto found = std::ranges::lower_bound(stored_parts, part.number, {}, &multipart_part::number);
    if (found == stored_parts.end() || found->number != part.number || found->etag != part.etag
        || (!part.checksum.empty() && !found->checksum.empty() && part.checksum != found->checksum))
      return s3_error("InvalidPart",
                      "Part " + std::to_string(part.number) + " is missing or has another ETag or checksum.");
    if (found->size < min_part_size && &part != &listed.back())
      return s3_error("EntityTooSmall", "Every part but the last must have at least 5 MiB.");
    part = *found;
  }
  return {};
}

void respond_completed(const s3_call& c, const collection_entry& entry) {
  xml_writer out{"CompleteMultipartUploadResult"};
  out.text("Location", c.request().raw_path).text("Bucket", c.bucket).text("Key", c.key);
  c.respond(out.text("ETag", http::entity_tag(entry.etag)), {{"x-amz-meta-cid", entry.cid.text()}});
}

} // namespace

status create_multipart(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(auto headers, stored_headers(c));
  auto respond = [](const s3_call& call, const multipart_upload& upload) {
    xml_writer out{"InitiateMultipartUploadResult"};
    call.respond(out.text("Bucket", call.bucket).text("Key", call.key).text("UploadId", upload.id));
  };
  return begin_multipart_upload(c, into, c.key, std::move(headers), c.then<multipart_upload>(respond));
}

status upload_part(const s3_call& c) {
  const auto number = parse_unsigned(c.parameter("partNumber")).value_or(0);
  if (number == 0 || number > collections::max_parts)
    return s3_error("InvalidArgument", "partNumber must be between 1 and 10000.");
  WEIR_TRY(const auto found, find_s3_upload(c));
  const finish_part part{found.upload, {static_cast<std::uint32_t>(number), {}, {}}};
  if (c.request().fields.has("x-amz-copy-source"))
    return copy_part(c, part);
  WEIR_TRY(const auto payload, payload_reader::create(c.request(), c.payload_hash, c.chain, true));
  receive_payload(c, payload, [part](const s3_call& call, object_upload& upload, const entry_header& checksum) {
    auto verified = part;
    verified.part.checksum = part_checksum(checksum);
    upload.finish(std::move(verified),
                  call.then<multipart_part>([checksum](const s3_call& same, const multipart_part& made) {
                    same.respond(200, upload_headers(made.etag, checksum));
                  }));
  });
  return {};
}

status complete_upload(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(const auto condition, write_condition(c));
  return c.read_xml(
      "CompleteMultipartUpload", false, [c, id = into.id, condition](const pugi::xml_node& root) -> status {
        WEIR_TRY(auto parts, listed_parts(root));
        const auto found = find_s3_upload(c);
        if (!found) { // a client that lost the response repeats the request
          const auto entry = collections::get_entry(*c.newest(), id, c.key);
          if (!entry || entry->value.etag != multipart_etag(parts))
            return found.error();
          respond_completed(c, entry->value);
          return {};
        }
        WEIR_TRY(const auto stored_parts, collections::parts_of(*c.node->commits.records, found->upload.id));
        auto listed = parts;
        WEIR_CHECK(match_parts(stored_parts, parts));
        auto complete = [c, target = *found, parts, condition](const std::vector<entry_header>& checksum) mutable {
          target.upload.headers.insert(target.upload.headers.end(), checksum.begin(), checksum.end());
          return complete_multipart_upload(c, target, parts, condition, c.then<collection_entry>(respond_completed));
        };
        return verify_multipart(c, std::move(listed), parts, complete);
      });
}

status abort_upload(const s3_call& c) {
  WEIR_TRY(const auto found, find_s3_upload(c));
  return abort_multipart_upload(c, found, c.then<nothing>([](const s3_call& call, nothing) { call.respond(204); }));
}

status list_parts(const s3_call& c) {
  WEIR_TRY(const auto found, find_s3_upload(c));
  WEIR_TRY(const auto limit, c.count("max-parts", 1000, 1000));
  WEIR_TRY(const auto after, c.count("part-number-marker", 0, collections::max_parts));
  WEIR_TRY(auto parts, collections::parts_of(*c.node->commits.records, found.upload.id,
                                             static_cast<std::uint32_t>(after), limit + 1));
  xml_writer out{"ListPartsResult"};
  out.text("Bucket", c.bucket).text("Key", c.key).text("UploadId", found.upload.id).text("StorageClass", "STANDARD");
  out.owner("Initiator", c.who.owner.value).owner("Owner", c.who.owner.value).flag("IsTruncated", parts.size() > limit);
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
  c.respond(out);
  return {};
}

status list_uploads(const s3_call& c) {
  WEIR_TRY(const auto into, c.find_bucket());
  WEIR_TRY(const auto limit, c.count("max-uploads", 1000, 1000));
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
      out.text("Initiated", iso_time(upload.created)).close();
    } else {
      out.open("CommonPrefixes").text("Prefix", c.encoded(folder)).close();
    }
    return true;
  };
  WEIR_CHECK(collections::each_upload(*c.node->commits.records, into.id, prefix, marker,
                                      c.parameter("upload-id-marker"), write));
  out.flag("IsTruncated", listed > limit)
      .text("NextKeyMarker", c.encoded(last_key))
      .text("NextUploadIdMarker", last_id);
  c.respond(out);
  return {};
}

} // namespace weir::api::s3
