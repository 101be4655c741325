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

struct multipart_verifier : std::enable_shared_from_this<multipart_verifier> {
  explicit multipart_verifier(s3_call call) : c{std::move(call)} {}

  status start() {
    for (const auto& kind : checksum_kinds)
      if (c.request().fields.has(kind.header) && std::exchange(of_object, &kind) != nullptr)
        return s3_error("InvalidRequest", "A request may have only one x-amz-checksum- header.");
    std::uint64_t size = 0;
    for (const auto& part : stored)
      size += part.size;
    if (const auto stated = c.request().header("x-amz-mp-object-size"); stated && parse_unsigned(*stated) != size)
      return s3_error("InvalidRequest", "x-amz-mp-object-size is not the size of the listed parts.");
    return check_parts();
  }

  /// Continues with the part `at`, and returns early to read one.
  status check_parts() {
    for (; at < stored.size(); ++at) {
      const auto* of_part = checksum_kind_of(listed[at]);
      const auto* kind = of_object != nullptr ? of_object : of_part;
      if (kind != nullptr && checksum_kind_of(stored[at]) != kind)
        return read_part(*kind);
      if (of_part != nullptr && of_part == kind && listed[at].checksum != stored[at].checksum)
        return s3_error("InvalidPart", "Part " + std::to_string(stored[at].number) + " has another checksum.");
    }
    return of_object != nullptr ? check_object() : next({});
  }

  status read_part(const checksum_kind& kind) {
    auto take = [me = shared_from_this(), kind, sum = start_checksum(kind.header)](const http::owned_bytes& piece,
                                                                                   const std::function<void()>& more) {
      if (!piece.view.empty())
        sum.update(piece.view);
      if (more)
        return me->c.x->open() ? more() : void();
      me->stored[me->at].checksum = std::string{kind.element} + ":" + base64_encode(sum.finish());
      if (const auto checked = me->check_parts(); !checked)
        me->c.refuse(checked.error());
    };
    collection_entry part;
    part.cid = stored[at].cid;
    if (stored[at].size == 0) // only the last part can be empty, so this does not recurse further
      take({}, {});
    else
      read_object_range(c, part, 0, stored[at].size, {take, [call = c](const error& e) { call.refuse(e); }});
    return {};
  }

  /// The CRC of all bytes. Empty for a hash, which cannot be put together from those of the parts.
  std::string full_checksum() const {
    if (!of_object->header.starts_with("x-amz-checksum-crc"))
      return {};
    auto crc = checksum_bytes_of(stored[0]);
    for (const auto& part : std::span{stored}.subspan(1))
      crc = combine_crcs(of_object->header, crc, checksum_bytes_of(part), part.size);
    return base64_encode(crc);
  }

  /// The checksum of the parts' checksums.
  std::string composite_checksum() const {
    const auto sum = start_checksum(of_object->header);
    for (const auto& part : stored)
      sum.update(checksum_bytes_of(part));
    return base64_encode(sum.finish());
  }

  /// Without x-amz-checksum-type, either type is accepted.
  status check_object() const {
    const std::string name{of_object->header};
    const auto stated = c.request().fields.joined(name), type = c.request().fields.joined("x-amz-checksum-type");
    const auto full = full_checksum();
    if (!type.empty() && type != "COMPOSITE" && (type != "FULL_OBJECT" || full.empty()))
      return s3_error("InvalidRequest", "x-amz-checksum-type must be COMPOSITE, or FULL_OBJECT for a CRC.");
    if (type != "COMPOSITE" && !full.empty() && stated == full)
      return next({{name, full}, {"x-amz-checksum-type", "FULL_OBJECT"}});
    const auto composite = composite_checksum(), with_count = composite + "-" + std::to_string(stored.size());
    if (type != "FULL_OBJECT" && (stated == composite || stated == with_count))
      return next({{name, with_count}, {"x-amz-checksum-type", "COMPOSITE"}});
    return s3_error("BadDigest", "The parts do not match " + name + ".");
  }

  s3_call c;
  std::vector<multipart_part> listed, stored;
  std::function<status(const std::vector<entry_header>&)> next;
  const checksum_kind* of_object = nullptr;
  std::size_t at = 0;
};

} // namespace

status verify_multipart(const s3_call& c, std::vector<multipart_part> listed, std::vector<multipart_part> stored,
                        std::function<status(const std::vector<entry_header>&)> next) {
  const auto verifier = std::make_shared<multipart_verifier>(c);
  verifier->listed = std::move(listed);
  verifier->stored = std::move(stored);
  verifier->next = std::move(next);
  return verifier->start();
}

} // namespace weir::api::s3
