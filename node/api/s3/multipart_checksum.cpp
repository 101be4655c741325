#include "node/api/s3/multipart_checksum.hpp"

#include "adapters/http/ranges.hpp"
#include "messages/types/base64.hpp"
#include "node/api/s3/object_reader.hpp"

namespace weir::api::s3 {

namespace {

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

/// Checks the header `name`. Without x-amz-checksum-type, either type is accepted.
result<std::vector<entry_header>> check_object(const s3_call& c, const std::string& name,
                                               const std::vector<multipart_part>& parts) {
  using headers = std::vector<entry_header>;
  const auto stated = c.request().fields.joined(name), type = c.request().fields.joined("x-amz-checksum-type");
  const auto full = full_checksum(name, parts);
  if (!type.empty() && type != "COMPOSITE" && (type != "FULL_OBJECT" || full.empty()))
    return c.refuse_as(errors::invalid_request, "x-amz-checksum-type must be COMPOSITE, or FULL_OBJECT for a CRC.");
  if (type != "COMPOSITE" && !full.empty() && stated == full)
    return headers{{name, full}, {"x-amz-checksum-type", "FULL_OBJECT"}};
  const auto composite = composite_checksum(name, parts), with_count = composite + "-" + std::to_string(parts.size());
  if (type != "FULL_OBJECT" && (stated == composite || stated == with_count))
    return headers{{name, with_count}, {"x-amz-checksum-type", "COMPOSITE"}};
  return c.refuse_as(errors::bad_digest, "The parts do not match " + name + ".");
}

} // namespace

task<std::vector<entry_header>> verify_multipart(const s3_call& c, const std::vector<multipart_part>& listed,
                                                 std::vector<multipart_part> stored) {
  const checksum_kind* of_object = nullptr;
  for (const auto& kind : checksum_kinds)
    if (c.request().fields.has(kind.header) && std::exchange(of_object, &kind) != nullptr)
      co_return c.refuse_as(errors::invalid_request, "A request may have only one x-amz-checksum- header.");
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
  co_return check_object(c, std::string{of_object->header}, stored);
}

} // namespace weir::api::s3
