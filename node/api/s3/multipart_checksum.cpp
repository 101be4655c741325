#include "node/api/s3/multipart_checksum.hpp"

#include "adapters/http/ranges.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/object_reader.hpp"

namespace weir::api::s3 {

namespace {

constexpr const char* algorithm_header = "x-amz-checksum-algorithm";
constexpr const char* checksum_type_header = "x-amz-checksum-type";
/// An internal header with the checksums of an object's parts, separated by commas.
constexpr const char* part_checksums_header = "x-weir-s3-part-checksums";
constexpr std::size_t max_part_checksum_bytes = 450'000; ///< enough for 10,000 of SHA-256

const checksum_kind* checksum_kind_named(std::string_view algorithm) {
  const auto* found = std::ranges::find_if(checksum_kinds, [algorithm](const checksum_kind& kind) {
    return http::same_name(algorithm_name(kind), algorithm);
  });
  return found == checksum_kinds.end() ? nullptr : found;
}

/// An empty type is the default.
status check_checksum_type(const s3_call& c, const checksum_kind& kind, std::string_view type) {
  if (type.empty() || type == "COMPOSITE" || (type == "FULL_OBJECT" && algorithm_name(kind).starts_with("CRC")))
    return {};
  return c.refuse_as(errors::invalid_request, "x-amz-checksum-type must be COMPOSITE, or FULL_OBJECT for a CRC.");
}

std::string_view default_checksum_type(const checksum_kind& kind) {
  return algorithm_name(kind) == "CRC64NVME" ? "FULL_OBJECT" : "COMPOSITE";
}

/// A part's checksum has the form "ELEMENT:VALUE". Null if it has none.
const checksum_kind* checksum_kind_of(const multipart_part& part) {
  const auto element = std::string_view{part.checksum}.substr(0, part.checksum.find(':'));
  const auto* found = std::ranges::find(checksum_kinds, element, &checksum_kind::element);
  return found == checksum_kinds.end() ? nullptr : found;
}

bytes checksum_bytes_of(const multipart_part& part) {
  return base64_decode(std::string_view{part.checksum}.substr(part.checksum.find(':') + 1)).value_or({});
}

/// Reads a part again, and returns its checksum in the form that a part keeps.
task<std::string> compute_checksum(const s3_call& c, const multipart_part& part, const checksum_kind& kind) {
  const auto sum = start_checksum(kind.header);
  const collection_entry blocks{{}, {}, {}, part.cid};
  for (object_reader reader{c, blocks, 0, part.size}; !reader.at_end();) {
    if (!c.x->open())
      co_return fail(errc::cancelled);
    WEIR_AWAIT(const auto piece, reader.next());
    sum.update(piece.view);
  }
  co_return std::string{kind.element} + ":" + base64_encode(sum.finish());
}

/// The CRC of all bytes. Empty for a hash, which cannot be put together from those of the parts.
std::string full_checksum(const std::string& name, const std::vector<multipart_part>& parts) {
  if (!name.starts_with("x-amz-checksum-crc"))
    return {};
  auto crc = checksum_bytes_of(parts[0]);
  for (const auto& part : std::span{parts}.subspan(1))
    crc = combine_crcs(name, crc, checksum_bytes_of(part), part.size);
  return base64_encode(crc);
}

/// The checksum of the parts' checksums.
std::string composite_checksum(const std::string& name, const std::vector<multipart_part>& parts) {
  const auto sum = start_checksum(name);
  for (const auto& part : parts)
    sum.update(checksum_bytes_of(part));
  return base64_encode(sum.finish());
}

/// The object's checksum and its type. A checksum that the request states must match. If no type is named, either does.
result<std::vector<entry_header>> object_checksum(const s3_call& c, const checksum_kind& kind, std::string_view type,
                                                  const std::vector<multipart_part>& parts) {
  using headers = std::vector<entry_header>;
  const std::string name{kind.header};
  const auto stated = c.request().header(name);
  WEIR_CHECK(check_checksum_type(c, kind, type));
  type = type.empty() && !stated ? default_checksum_type(kind) : type;
  const auto full = full_checksum(name, parts);
  if (type != "COMPOSITE" && !full.empty() && stated.value_or(full) == full)
    return headers{{name, full}, {checksum_type_header, "FULL_OBJECT"}};
  const auto composite = composite_checksum(name, parts), with_count = composite + "-" + std::to_string(parts.size());
  if (type != "FULL_OBJECT" && (!stated || stated == composite || stated == with_count))
    return headers{{name, with_count}, {checksum_type_header, "COMPOSITE"}};
  return c.refuse_as(errors::bad_digest, "The parts do not match " + name + ".");
}

/// The headers that the object gets in addition to those of its upload.
result<std::vector<entry_header>> completion_headers(const s3_call& c, const multipart_upload& upload,
                                                     const checksum_kind& kind,
                                                     const std::vector<multipart_part>& parts) {
  const auto declared = collections::header_of(upload.headers, checksum_type_header);
  const auto type = c.request().header(checksum_type_header).value_or(declared);
  if (!declared.empty() && type != declared)
    return c.refuse_as(errors::bad_digest, "The upload was created with another x-amz-checksum-type.");
  WEIR_TRY(auto headers, object_checksum(c, kind, type, parts));
  if (!declared.empty())
    headers.pop_back();
  std::string of_parts;
  for (const auto& part : parts)
    of_parts.append(of_parts.empty() ? "" : ",").append(part.checksum, part.checksum.find(':') + 1);
  if (of_parts.size() <= max_part_checksum_bytes)
    headers.push_back({part_checksums_header, std::move(of_parts)});
  return headers;
}

} // namespace

std::string_view algorithm_name(const checksum_kind& kind) {
  return kind.element.substr(std::string_view{"Checksum"}.size());
}

stored_checksum checksum_of(const collection_entry& entry) {
  for (const auto& kind : checksum_kinds) {
    const auto value = collections::header_of(entry.headers, kind.header);
    if (value.empty())
      continue;
    const auto type = collections::header_of(entry.headers, checksum_type_header);
    const auto of_parts = collections::header_of(entry.headers, part_checksums_header);
    return {&kind, value, type.empty() ? "FULL_OBJECT" : type,
            of_parts.empty() ? std::vector<std::string_view>{} : split_views(of_parts, ',')};
  }
  return {};
}

stored_checksum checksum_of(const multipart_upload& upload) {
  const auto* kind = checksum_kind_named(collections::header_of(upload.headers, algorithm_header));
  if (kind == nullptr)
    return {};
  const auto type = collections::header_of(upload.headers, checksum_type_header);
  return {kind, {}, type.empty() ? default_checksum_type(*kind) : type};
}

void add_checksum_headers(const collection_entry& entry, std::uint64_t part, http::headers& fields) {
  const auto checksum = checksum_of(entry);
  if (checksum.kind == nullptr || part > checksum.of_parts.size())
    return;
  fields.add(std::string{checksum.kind->header}, std::string{part == 0 ? checksum.value : checksum.of_parts[part - 1]});
  fields.add(checksum_type_header, std::string{checksum.type});
}

status declare_checksum(const s3_call& c, std::vector<entry_header>& headers) {
  const auto algorithm = c.request().fields.joined(algorithm_header);
  const auto type = c.request().fields.joined(checksum_type_header);
  if (algorithm.empty() && type.empty())
    return {};
  const auto* kind = checksum_kind_named(algorithm);
  if (kind == nullptr)
    return c.refuse_as(errors::invalid_request,
                       "x-amz-checksum-algorithm must be CRC32, CRC32C, CRC64NVME, MD5, SHA1, SHA256 or SHA512.");
  WEIR_CHECK(check_checksum_type(c, *kind, type));
  headers.push_back({algorithm_header, std::string{algorithm_name(*kind)}});
  if (!type.empty())
    headers.push_back({checksum_type_header, type});
  return {};
}

task<std::vector<entry_header>> verify_multipart(const s3_call& c, const multipart_upload& upload,
                                                 const std::vector<multipart_part>& listed,
                                                 std::vector<multipart_part> stored) {
  const checksum_kind* of_object = checksum_of(upload).kind;
  for (const auto& kind : checksum_kinds) {
    if (!c.request().fields.has(kind.header))
      continue;
    if (of_object != nullptr && of_object != &kind)
      co_return c.refuse_as(errors::invalid_request, "An upload can have only one checksum algorithm.");
    of_object = &kind;
  }
  std::uint64_t size = 0;
  for (const auto& part : stored)
    size += part.size;
  if (const auto stated = c.request().header("x-amz-mp-object-size"); stated && parse_unsigned(*stated) != size)
    co_return c.refuse_as(errors::invalid_request, "x-amz-mp-object-size is not the size of the listed parts.");
  for (std::size_t at = 0; at < stored.size(); ++at) {
    const auto* of_part = checksum_kind_of(listed[at]);
    const auto* kind = of_object != nullptr ? of_object : of_part;
    if (kind != nullptr && checksum_kind_of(stored[at]) != kind) {
      WEIR_AWAIT(stored[at].checksum, compute_checksum(c, stored[at], *kind));
    }
    if (of_part != nullptr && of_part == kind && listed[at].checksum != stored[at].checksum)
      co_return c.refuse_as(errors::invalid_part,
                            "Part " + std::to_string(stored[at].number) + " has another checksum.");
  }
  if (of_object == nullptr)
    co_return std::vector<entry_header>{};
  co_return completion_headers(c, upload, *of_object, stored);
}

} // namespace weir::api::s3
